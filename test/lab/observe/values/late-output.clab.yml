name: late-output
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    reopened:
      cmd: sh -c 'sleep 8; echo ERROR >/dev/stderr; echo retry >/dev/stderr; sleep 99'
    unfinished:
      cmd: sh -c 'sleep 8; printf ERROR; sleep 99'
    crashed:
      cmd: sh -c 'sleep 8; echo ERROR'
    late:
      cmd: sh -c 'ln -s /dev/stdout /run/link; echo ok >/run/state; sleep 16.5; echo ERROR | tee /run/state; sleep 99'
  links:
    - endpoints: [reopened:eth1, late:eth1]
