steps:
  - {
      in: second,
      run: 'files /elsewhere /tree /other /created; write /elsewhere/log /tree/log /sub/file /created/log',
    }
  - {
      in: borrower,
      run: 'files /data /tree; write /data/borrowed; rm -f /data/borrowed 2>/dev/null || true',
    }
  - {
      in: first,
      run: 'try remove rm /single; try rename mv /tree/log /tree/moved; try link ln /data/seed /tree/link',
    }
  - { in: frozen, run: files /plain }
  - { fault: kill, on: first, during: [{ in: second, run: write /elsewhere/log }] }
  - { fault: node-stop, on: first, during: [{ in: second, run: write /elsewhere/log }] }
  - { fault: restart, on: anonymous-1 }
  - { fault: node-stop, on: inline }
  - { in: second, run: files /elsewhere }
evidence:
  - 'first#1: file./data/seed = regular file 640 7:50'
  - 'first#3: line./data/log:5 = second'
  - 'first#3: line./layer:2'
  - 'in second: write./tree/log = failed: Read-only'
  - 'in second: line./other/file:2 = first'
  - 'anonymous-1#2: line./data/log:1'
  - 'inline#1: line./run/secrets/variable:1 = swordfish'
