import assert from 'node:assert/strict';
import { hasBusyboxShell } from '../../../../src/model/service/busybox-shell.ts';

describe('hasBusyboxShell', () => {
  it('returns true for Alpine-based images', () => {
    const names = [
      ...['alpine', 'alpine:3.20', 'busybox', 'nginx:1.27-alpine', 'haproxytech/haproxy-alpine:3.0'],
      ...['quay.io/frrouting/frr:10.3.1', 'nicolaka/netshoot', 'registry.example:5000/acme/netshoot'],
      ...['ghcr.io/srl-labs/network-multitool', 'osixia/keepalived:2.0.20', 'ghcr.io/srl-labs/alpine'],
    ];
    assert.deepEqual(
      names.filter((name) => !hasBusyboxShell(name)),
      [],
    );
  });

  it('returns false for other images and for built-in names', () => {
    const names = ['', 'debian:12', 'ubuntu', 'nginx', 'frr', 'chaos/frr', 'tools', 'python:3'];
    assert.deepEqual(names.filter(hasBusyboxShell), []);
  });
});
