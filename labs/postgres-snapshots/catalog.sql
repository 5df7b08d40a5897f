-- Gives the database its size. Each row takes about 100 bytes in a dump. The table already exists after a reboot.
create table if not exists catalog as
  select id, rpad(md5(id::text), 92, '.') as description from generate_series(1, :bytes / 100) as id;
create unique index if not exists catalog_id on catalog (id);
