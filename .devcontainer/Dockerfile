# `.ci/run` needs this exact version of Swift, and the workflows run it in this image. It's Debian
# because Ubuntu's Chromium is a snap, which doesn't run in a container.
FROM swift:6.3.1-bookworm

# `.ci/run` installs its other tools itself, but Debian 12 has no package for this one.
COPY --from=rhysd/actionlint:1.7.12 /usr/local/bin/actionlint /usr/local/bin/

# The workbook runs as an ordinary user, so that root owns nothing in a Linux host's clone.
RUN apt-get update \
  && apt-get install -y --no-install-recommends curl procps python3-pip redis-tools sudo \
  && rm -rf /var/lib/apt/lists/* \
  && useradd --create-home --shell /bin/bash learner \
  && echo 'learner ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/learner
