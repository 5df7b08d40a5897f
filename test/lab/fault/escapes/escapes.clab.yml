name: escapes
topology:
  defaults: { kind: linux, image: chaos/linux, binds: [programs.sh:/programs.sh] }
  nodes:
    reserved: { cmd: sh /programs.sh reserve }
    parent: { cmd: sh /programs.sh fork }
    raiser: { cmd: sh /programs.sh raise }
    ticker: { cmd: sh /programs.sh tick }
    slow: { cmd: sh /programs.sh drain }
    stubborn: { cmd: sh /programs.sh stay }
    router: { image: chaos/frr }
  links:
    - endpoints: [router:eth1, slow:eth1]
