import { readFileSync } from 'node:fs';
import type { TestImage } from '../test-images.ts';

const files = {
  '/bin/witness': readFileSync(new URL('witness.sh', import.meta.url), 'utf8'),
  '/bin/entry': '#!/bin/sh\n. /bin/witness\nboot\nprocess "$0" "$@"\neval "${THEN-}"\nserve\n',
  '/www/cgi-bin/who':
    '#!/bin/sh\nread -r host </proc/sys/kernel/hostname\nfrom=${REMOTE_ADDR#*ffff:}\nprintf "\\r\\nanswer: %s sees %s" $host ${from%]}\n',
  '/data/': { uid: 7, gid: 7, mode: 0o750 },
  '/data/seed': { content: 'from the image\n', uid: 7, gid: 50, mode: 0o640 },
  '/srv/page': 'from the image\n',
  '/run/app/pid': 'from the image\n',
};

/** The images of all projects. They have the same layer. */
export const WITNESS_IMAGES: Record<string, TestImage> = {
  'acme/witness:1': { files, config: { Entrypoint: ['witness'] } },
  'acme/server:1': {
    files,
    config: {
      Entrypoint: ['entry', 'image-entrypoint'],
      Cmd: ['image', 'command'],
      Env: ['FROM_IMAGE=image', 'REPLACED=image', 'UNSET=image'],
      User: 'box',
      WorkingDir: '/srv',
      Volumes: { '/data': {} },
      StopSignal: 'SIGUSR1',
      // Only the image's user passes this test, and only with the image's directory and environment.
      Healthcheck: {
        Test: ['CMD-SHELL', 'test -O /data/up -a -e page -a $FROM_IMAGE = image'],
        Interval: 1e9,
        Retries: 300,
      },
    },
  },
};
