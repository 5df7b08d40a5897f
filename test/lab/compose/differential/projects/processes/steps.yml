steps:
  - { in: image-defaults, run: identity }
  - { in: user-and-group, run: identity }
  - { in: no-capabilities, run: identity }
  # The soft limit varies, because of a race in `runc exec` (runc issue 4195).
  - { in: limits, run: 'try open-files ulimit -Hn' }
evidence:
  - 'command-string#1: argv = .*\[b c\]'
  - 'terminal#1: terminals = 0 1 2'
  - 'open-stdin#1: stdin = blocks'
  - 'root#1: stdin = at its end'
  - 'with-init#1: pid = is 1: 0'
  - 'limits#1: limit.processes = .* 500 500'
  - 'plain-root#1: mount = failed'
  - 'limits#1: sysctl.net/core/somaxconn = ok 77'
