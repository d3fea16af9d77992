/// The released spellings of names that have since changed.
///
/// Input accepts both spellings, and help shows only the current one. JSON keeps the released
/// spelling under its released key, so that scripts continue to work.
package struct Aliases: Sendable {
  /// The current names, keyed by their released spellings.
  package let currentNames: [String: String]

  private init(_ currentNames: [String: String]) { self.currentNames = currentNames }

  /// Returns the current spelling of a name, which may be the name itself.
  package func current(_ name: String) -> String { currentNames[name] ?? name }

  /// Returns the released spelling of a current name, which may be the name itself.
  package func released(_ name: String) -> String {
    currentNames.first { $0.value == name }?.key ?? name
  }
}

extension Aliases {
  /// The options of the workbook's subcommands and of the runners.
  package static let options: Aliases = Aliases([
    "--judge": "--checker", "--by-hand": "--inject", "--whole": "--full", "--lose": "--drop",
    "--founders": "--initial-configuration", "--tell": "--log-roles",
    "--power-cuts": "--power-failures",
  ])

  /// The commands of the cluster's console and of `simulate --inject`.
  package static let faultCommands: Aliases = Aliases(["cut": "partition"])

  /// The values of `simulate --faults`.
  package static let scenarios: Aliases = Aliases([
    "leader-lost": "leader-isolated", "no-majority": "no-quorum", "all-apart": "all-isolated",
    "partly-cut": "partial-partition", "concurrent-starts": "concurrent-proposals",
    "every-server": "proposals-everywhere", "odd-commands": "unusual-commands",
    "fail-agree": "follower-rejoins", "fail-no-agree": "followers-isolated",
    "call-drops": "dropped-rpcs", "leader-briefly": "brief-isolation", "power-cut": "power-failure",
    "lost-answer": "lost-response", "lost-answers": "lost-responses",
    "minority-cut": "minority-isolated", "follower-away": "follower-offline",
    "at-once": "joint-consensus", "run-of-2015": "competing-changes",
  ])

  /// The IDs of graded rules.
  package static let rules: Aliases = {
    var ids: [String: String] = [:]
    for row in ruleTable.split(separator: "\n") {
      let words = row.split(separator: " ")
      let prefix = "\(words[0])."
      for pair in words.dropFirst() {
        let names = pair.split(separator: "=").map(String.init)
        ids[prefix + names[0]] = names[1].contains(".") ? names[1] : prefix + names[1]
      }
    }
    return Aliases(ids)
  }()

  /// Rows of a prefix followed by `released=current` pairs.
  ///
  /// A current name that contains a period is a complete ID, so a rule can move to another step.
  private static let ruleTable: String = """
    handed-in time=injected.clock chance=injected.randomness threads=injected.threads
    isolation walls=unchecked ending=no-exit
    1.1 none=empty
    1.2 at-once=concurrent nothing-left=no-leaks
    1.3 at-once=concurrent every-place=duplicates none=empty
    1.4 side-by-side=concurrent
    1.5 gives-way=yields between=interleaves none=empty
    1.6 all=resumes-all
    1.8 exceeded=times-out leaves-nothing=no-leaks
    1.9 reset=restart reset-wins=restart-wins start-anew=replaces
    1.10 busy=no-idle-workers
    2.1 least=lower-bound greatest=upper-bound loses=lost-update
    2.2 nothing-lost=no-lost-update together=concurrent
    2.3 refused=denied room=below-limit together=concurrent
    2.4 leaves=dequeues never-lost=handoff-race any-moment=cancel-race
    2.5 overtaken=atomic
    2.6 too-little=overdraft holds=holds-lock lets-go=unlocks enough=atomic any-moment=cancel-race
    2.7 never-falls=monotonic alone=single-server at-once=concurrent
    2.8 holds=holds-lock lets-go=unlocks outside=critical-section any-moment=cancel-race
    3.1 ignores-earlier=stale-term takes-later-term=higher-term frees-vote=clears-vote
    3.1 waits-again=timer-running starts-as-saved=initial-state
    3.2 later-term=higher-term refusal-changes-nothing=rejection-keeps-state
    3.2 refusal-keeps-timer=rejection-keeps-timer
    3.3 candidate-yields=candidate-steps-down leader-yields=leader-steps-down later-term=higher-term
    3.4 counts-anew=resets-votes needs-others=needs-quorum
    3.5 later-term=higher-term refusal-is-no-vote=granted-only
    3.6 stands=starts-election at-once=concurrent its-peer=reply-sender as-they-come=prompt-replies
    3.6 its-request=original-request waits-again=timer-running
    3.7 at-once=concurrent goes-on=restarts-timer now-and-then=tolerates-loss first=first-heartbeat
    3.7 leads-on=keeps-leading
    3.8 returns=converges waits=needs-quorum manners=traffic stays=stable-leader
    4.1 later-last-term-wins=higher-last-term-wins refusal-follows-term=higher-term
    4.1 asks-about-the-log=election-restriction refusal-changes-nothing=rejection-keeps-state
    4.1 request-tells-log=last-log-fields stands-as-before=starts-election
    4.2 refuses=leader-only answer=index-and-term
    4.3 leads-as-before=becomes-leader at-once=concurrent goes-on=restarts-timer
    4.3 as-of-now=latest-entries its-own-part=per-peer-entries one-moment=atomic-request
    4.4 later-term=higher-term yields=steps-down commit-never-falls=commit-monotonic
    4.5 later-term=higher-term earlier-request=stale-request match-never-falls=match-monotonic
    4.5 its-peer=reply-sender as-they-come=prompt-replies nothing-twice=no-resending
    4.5 its-request=original-request earlier-term=stale-term backs-up=backtracks
    4.5 gets-everything=converges every-order=interleavings comes-back=catches-up
    4.6 never-falls=monotonic alone=single-server any-reply=partial-commit counts-anew=stale-acks
    4.7 alone-applies=single-server every-order=interleavings not-before=not-before-commit
    4.7 gone-consumer=no-consumer thousands=long-log
    4.8 expects-nothing=expects-nil same-everywhere=deterministic any-text=any-string
    4.9 refused=leader-only answer=response alone=single-server its-own=own-response
    4.9 comes-through=late-commit leads-again=reelected heartbeats-go-on=steady-heartbeats
    4.9 client-gone=canceled-client every-order=interleavings many=many-clients
    4.10 manners=traffic frugal=efficient
    4.11 terms-at-a-time=skips-terms at-once=sends-immediately meanwhile=batches
    5.1 all-of-it=complete
    5.2 torn-end=torn-write damage=corruption
    5.3 nothing=unchanged leads-there=reproduces-state every-beginning=safe-prefixes
    5.5 at-once=concurrent under-way=power-failure fails=disk-error
    5.6 new=no-files remembers=restores-state torn-end=torn-write damage=corruption
    5.6 name=directory-fsync again=interrupted synced=page-cache
    5.7 the-answer=same-reply silent=disk-error
    5.8 by-copies=current-term-only refuses=leader-only
    5.9 power=power-failure
    5.10 keeps=durable manners=traffic
    5.11 one-sync=group-commit
    6.1 over=precedes no-answer=pending
    6.2 answers=responses no-answer=pending
    6.3 in-turn=real-time-order no-answer=pending memory=memoizes gives-up=budget
    6.4 gives-up=budget
    6.5 no-clock=program-order no-answer=pending memory=memoizes gives-up=budget
    6.7 chains=transitive
    6.8 gives-up=budget
    6.9 together=merged-order gives-up=budget
    7.1 new-number=unique-id strangers=unknown-client
    7.2 awaited=in-flight late=late-duplicate long=slow-client
    7.3 new-number=unique-id same=deterministic
    7.4 next=next-server refused=no-hint wrong-hint=stale-hint asked-before=hint-after-rejection
    7.4 back-again=hint-after-timeout pauses=backs-off remembers=caches-leader together=concurrent
    7.5 same-number=sequence-number its-own=own-response awaited=in-flight moves-on=finished-calls
    7.5 in-trouble=faults
    7.6 answers=responds manners=traffic
    8.1 own-entry=no-op no-command=keeps-store alone=single-server
    8.2 own-entry=earlier-terms
    8.3 at-once=concurrent goes-on=restarts-timer yes=confirms every-answer=any-reply-counts
    8.3 since-the-call=fresh-quorum no-longer=deposed busy=no-starvation
    8.4 refused=not-leading since-the-call=fresh-quorum ends=deposed busy=no-starvation
    8.4 present=no-stale-read
    8.5 waits=timer-running late-answers=stale-acks keeps-all=keeps-state
    8.6 no-index=not-leading since-the-call=fresh-quorum old-question=stale-request
    8.6 no-longer=deposed busy=no-starvation present=no-stale-read ends=times-out terms=higher-term
    8.7 manners=traffic
    8.9 at-once=no-round-trip no-lead=not-leading from-sending=lease-start
    9.1 answers=responses clients=client-ids all=round-trip no-store=invalid-data
    9.2 servers=configuration rest=keeps-suffix again=repeated drops=compacts
    9.3 worth-it=not-too-often
    9.4 old=already-compacted keeps-rest=keeps-suffix
    9.5 saved=durable failed=disk-error at-once=concurrent takes-it=takes-snapshot
    9.6 new=no-files other-entries=conflicting-log goes-on=restores-state every-moment=power-failure
    9.6 synced=page-cache damage=corruption failed=disk-error
    9.7 at-once=concurrent goes-on=restarts-timer nothing-new=up-to-date others=unreachable
    9.8 beyond=replaces-log keeps-rest=keeps-suffix drops-others=conflicting-log old=stale-snapshot
    9.8 goes-on=log-continues
    9.9 what-was-sent=match-from-request goes-on=next-index later-term=higher-term
    9.9 earlier-term=stale-term never-back=monotonic then-the-rest=catches-up
    9.10 keeps=durable manners=traffic
    10.1 founders=initial last=latest up-to=at-index leaders=installed-snapshot
    10.1 newest=pending-snapshot
    10.2 strangers=voters-only never-back=monotonic newcomer=non-voter
    10.3 one=single-change no-more=quorum-overlap some=valid-change one-by-one=one-at-a-time
    10.3 refused=rejected
    10.4 another=unresponsive back-again=rejoins waits=fast-round
    10.5 in=member not-yet=non-member leads-on=removed-leader
    10.6 yes=grants anybody=any-candidate undisturbed=no-disruption
    10.7 question=request at-once=concurrent list=configuration anew=same-round
    10.7 later-term=higher-term
    10.8 stands=starts-election again=retries stays=keeps-term forgets=forgets-leader heard=abandons
    10.8 once=late-replies leads-on=keeps-leading
    10.9 manners=traffic undisturbed=no-disruption
    10.10 follows=leaves-joint both=joint-quorum old-notes=stale-acks
    10.11 ends=leader-lost answered=joint-quorum
    """
}
