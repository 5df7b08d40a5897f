name: postgres-reboot
about: An exec line that uses the database adds a row at each boot.
lab: postgres-reboot.clab.yml
timeline:
  - { id: power-off, at: 1s, for: 1s, node-stop: { node: db } }
  - id: count
    after: power-off + 10s
    act:
      as: db
      argv: [sh, -c, 'test "$(psql -U postgres -Atc "select count(*) from boots")" = 2']
