# The delay holds every packet for 2 s, which is within the timeout. No packet is lost, but none arrives in that time.
name: held-packets
lab: ../../../../labs/two-nodes/two-nodes.clab.yml
probes:
  stream: { udp: { from: left, to: right, rate: 10/s, timeout: 5s } }
  mesh: { matrix: { from: [left, right], rate: 10/s, timeout: 5s } }
ready: { that: [stream.ok, mesh.ok] }
timeline:
  - { id: slow, at: 1s, for: 8s, impair: { link: wire, delay: 2s } }
recovery: 5s
expect:
  - { name: stream in 1 s, back: stream.ok, of: slow.start, within: 1s }
  - { name: stream in 3 s, back: stream.ok, of: slow.start, within: 3s }
  - { name: mesh in 1 s, back: mesh.ok, of: slow.start, within: 1s }
  - { name: pair in 1 s, back: 'mesh.reaches["left","right"]', of: slow.start, within: 1s }
  - { name: mesh in 3 s, back: mesh.ok, of: slow.start, within: 3s }
  - { name: no loss, always: stream.ok and mesh.ok }
