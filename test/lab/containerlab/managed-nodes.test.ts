import { checkManagedNodes } from '../run/managed-nodes/check-managed-nodes.ts';
import { findTestGuestDocker } from './find-guest-docker.ts';

describe('automatic addresses, names and restart policies in containers', () => {
  before(function () {
    if (findTestGuestDocker() === undefined) this.skip();
  });

  checkManagedNodes('--driver', 'containerlab', '--kernel', 'embedded');
});
