import type { TestImage } from './test-images.ts';

/** A real Redis server under the name that the bundled example uses. Like that image, it accepts remote clients. */
export const REDIS_IMAGES: Readonly<Record<string, TestImage>> = {
  'redis:7': {
    from: 'redis',
    config: { Entrypoint: ['/start'], Cmd: ['redis-server'], WorkingDir: '/data', Volumes: { '/data': {} } },
    files: {
      '/data/': {},
      '/start': '#!/bin/sh\n[ "$1" != redis-server ] || set -- "$@" --protected-mode no\nexec "$@"\n',
    },
  },
};
