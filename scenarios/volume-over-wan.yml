name: volume-over-wan
about: >
  Five clients append records to a volume at another site, over NFS or over NBD with ext4, each with other mount options.
  How long does a write take at each distance, and what does a cut of the WAN link do?
tags: [storage]

lab:
  file: ../labs/wan-storage/wan-storage.clab.yml
  env: { TIMEOUT: $timeout in s, LEASE: $lease in s }

needs: { kernel: full }

params:
  far: { default: 100ms, min: 1ms, max: 100ms, about: 'the first round-trip time' }
  middle: { default: 20ms, min: 1ms, max: 100ms, about: 'the second round-trip time' }
  near: { default: 2ms, min: 1ms, max: 100ms, about: 'the round-trip time at the cut' }
  cut: { default: 30s, min: 2s, max: 5m, about: 'how long the WAN link is cut' }
  timeout:
    default: 10s
    choices: [4s, 10s, 20s, 60s]
    about: 'the timeout of the soft NFS mounts and of nbd-timeout'
  lease: { default: 90s, choices: [20s, 45s, 90s], about: "the NFSv4 server's lease time" }
  sync:
    default: fsync
    choices: [fsync, no-fsync]
    about: 'whether a client calls fsync before it acknowledges a record'

observe:
  io:
    values:
      nodes: role=client
      log: { file: /tmp/errors.log, program: python3, may-be-empty: true }
      signals:
        errors: { count: '^add failed', better: lower }
probes:
  ${client}:
    each: &clients { client: [nfs4-hard, nfs4-soft, nfs3-soft, nbd, nbd-timeout] }
    ledger:
      store: { run: [python3, /client.py, $sync] }
      from: ${client}
      to: storage
      rate: 2/s
      timeout: 10m # so that only the kernel gives up on a write

ready:
  hold: 2s
  that: [nfs4-hard.ok, nfs4-soft.ok, nfs3-soft.ok, nbd.ok, nbd-timeout.ok]

timeline:
  - { id: far, at: 0s, for: 6s, impair: { link: wan, delay: $far / 2 } }
  - { id: middle, after: far, for: 6s, impair: { link: wan, delay: $middle / 2 } }
  - { id: near, after: middle, for: $cut + 20s, impair: { link: wan, delay: $near / 2 } }
  # As in a failure inside the carrier's network, packets vanish but ARP still works.
  - id: cut
    at: near.start + uniform(10s, 11s)
    for: $cut
    drop: { link: wan, protocol: ipv4 }

# nbd-timeout never recovers after it has timed out.
recovery: { until: &recovered [nfs4-hard.ok, nfs4-soft.ok, nfs3-soft.ok, nbd.ok], at-most: 3m }
settled: *recovered

measure:
  nfs-far: { p50: nfs4-hard.latency, during: &far far.start + 1s .. far.end - 1s }
  nfs-middle: { p50: nfs4-hard.latency, during: &middle middle.start + 1s .. middle.end - 1s }
  nfs-near: { p50: nfs4-hard.latency, during: &near near.start + 1s .. near.start + 9s }
  nbd-far: { p50: nbd.latency, during: *far }
  nbd-middle: { p50: nbd.latency, during: *middle }
  nbd-near: { p50: nbd.latency, during: *near }
  # The longest time without an acknowledged write.
  ${client}-outage: { each: *clients, max: '${client}.outage["${client}"]' }
  ${client}-errors: { each: *clients, value: 'io.${client}.errors', at: run.end }
  # The time until the first error. It is the whole cut if there is no error.
  ${client}-silent:
    each: { client: [nfs4-soft, nfs3-soft, nbd-timeout] }
    time: io.${client}.errors == 0
    during: cut
  ${client}-lost: { each: *clients, value: '${client}.lost', at: run.end }

answer:
  - when: nfs4-hard-outage > 0s
    say: >-
      At the first distance, a write took {nfs-far} with NFS and {nbd-far} with NBD. The cut stopped writes for
      {nfs4-hard-outage} on the hard NFS mount and for {nbd-outage} on NBD. With a timeout, {nfs4-soft-errors} writes
      failed on NFSv4, {nfs3-soft-errors} on NFSv3 and {nbd-timeout-errors} on NBD
  - >-
    Writes on the hard NFS mount never stopped. With a timeout, {nfs4-soft-errors} writes failed on NFSv4,
    {nfs3-soft-errors} on NFSv3 and {nbd-timeout-errors} on NBD

expect:
  - name: no acknowledged record is lost
    that: nfs4-hard.lost + nfs4-soft.lost + nfs3-soft.lost + nbd.lost + nbd-timeout.lost == 0
    at: run.end
  - name: without a timeout, no write fails
    always: io.nfs4-hard.errors + io.nbd.errors == 0
  - name: writes on the hard mount resume when the link returns
    back: nfs4-hard.ok
    of: cut.end
    within: 5s
    known: TCP waits for its next retransmission, and has doubled the interval each time
  - name: the soft NFSv4 mount reports an error after its timeout
    only: $cut > $timeout + 5s and $sync == fsync
    eventually: io.nfs4-soft.errors > 0
    of: cut.start
    within: $timeout + 5s
    known: an NFSv4 request does not time out while its TCP connection is open
  - name: NBD with a timeout works again after the cut
    that: nbd-timeout.ok
    at: run.end
    known: the kernel closes the connection, and ext4 stops writing
