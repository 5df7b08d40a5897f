import assert from 'node:assert/strict';
import { getRepository } from '../../../../src/model/service/image-reference.ts';
import { findBuiltInImage, listKnownImageNames, images } from '../../../../src/model/service/registry.ts';

describe('built-in image registry', () => {
  const references: readonly (readonly [string, string])[] = [
    ['alpine', 'alpine'],
    ['library/alpine:3', 'alpine'],
    ['docker.io/library/debian:12-slim', 'debian'],
    ['quay.io/frrouting/frr:10.5.1', 'frrouting/frr'],
    ['registry.example:5000/a/b', 'a/b'],
    ['localhost/x:dev', 'x'],
    ['frrouting/frr@sha256:00ff', 'frrouting/frr'],
    ['ghcr.io/srl-labs/network-multitool:latest@sha256:00ff', 'srl-labs/network-multitool'],
  ];
  for (const [reference, repository] of references) {
    it(`extracts ${repository} from ${reference}`, () => {
      assert.equal(getRepository(reference), repository);
    });
  }

  it('matches built-in images exactly, with or without namespace and tag', () => {
    for (const name of ['frr', 'chaos/frr', 'chaos/frr:1']) {
      assert.deepEqual(findBuiltInImage(name), { image: images['frr'], isExact: true });
    }
  });

  it('maps a public image to a built-in image as an inexact match', () => {
    const found = findBuiltInImage('quay.io/frrouting/frr:10.5.1');
    assert.equal(found?.image.name, 'frr');
    assert.equal(found.isExact, false);
    assert.equal(findBuiltInImage('ghcr.io/srl-labs/network-multitool')?.image.name, 'multitool');
  });

  it('maps custom builds, private registries and tool images to built-in images', () => {
    const expected: readonly (readonly [string, string])[] = [
      ['frrouting/frr:v8.4.1', 'frr'],
      ['frrouting/frr-debian:latest', 'frr'],
      ['registry.example:5000/acme/frr', 'frr'],
      ['192.168.2.100:5000/nettool', 'tools'],
      ['wbitt/network-multitool:alpine-extra', 'multitool'],
      ['nicolaka/netshoot', 'tools'],
      ['python:3.12-alpine', 'tools'],
      ['docker.io/library/ubuntu:24.04', 'tools'],
      ['osixia/keepalived:2.0.20', 'keepalived'],
    ];
    for (const [reference, name] of expected) assert.equal(findBuiltInImage(reference)?.image.name, name);
  });

  it('finds nothing for unknown names and object prototype properties', () => {
    for (const name of ['nokia/srlinux', 'constructor', 'frrouting/constructor', 'acme/bridge', 'acme/firewall', '']) {
      assert.equal(findBuiltInImage(name), undefined);
    }
  });

  it('maps each name to only one image', () => {
    const names = listKnownImageNames();
    assert.deepEqual([...new Set(names)], names);
  });

  it('uses absolute paths for private directories', () => {
    for (const image of Object.values(images)) {
      for (const directory of image.privateDirectories) {
        assert.match(directory.path, /^\/\w/);
      }
    }
  });
});
