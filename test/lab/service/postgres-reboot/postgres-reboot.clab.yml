name: postgres-reboot
topology:
  nodes:
    db:
      kind: linux
      image: chaos/postgres
      exec:
        - psql -U postgres -c 'create table if not exists boots (at timestamp)' -c 'insert into boots values (now())'
    client: { kind: linux, image: chaos/linux }
  links:
    - endpoints: [db:eth1, client:eth1]
