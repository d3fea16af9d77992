FROM swift:6.3-noble

# The workbook runs as the image's ordinary user, so that root owns nothing in a Linux host's clone.
RUN apt-get update \
  && apt-get install -y --no-install-recommends redis-tools sudo \
  && rm -rf /var/lib/apt/lists/* \
  && echo 'ubuntu ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/ubuntu
