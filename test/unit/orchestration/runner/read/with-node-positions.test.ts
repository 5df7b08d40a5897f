import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readLab } from '../../../../../src/orchestration/runner/read/read-lab.ts';
import { useTempDirectory } from '../../../../scratch.ts';

/**
 * Shortened output of the containerlab extension for VS Code. It includes other kinds of annotation, and nodes that no
 * longer exist.
 */
const ANNOTATIONS = {
  freeTextAnnotations: [{ id: 'text-title', text: 'West', position: { x: 1, y: 1 }, fontSize: 20 }],
  groupStyleAnnotations: [],
  networkNodeAnnotations: [{ id: 'left', type: 'bridge', position: { x: 7, y: 7 } }],
  nodeAnnotations: [
    { id: 'left', position: { x: 290, y: 35.5 }, group: 'g', level: '1', interfacePattern: 'e1-{n}' },
    { id: 'right', position: { x: -430, y: 35 } },
    { id: 'gone', position: { x: 0, y: 0 } },
    { id: 'right-too' },
  ],
  aliasEndpointAnnotations: [],
};

describe('node positions from a topology editor', () => {
  const directory = useTempDirectory().path;

  function loadLayout(content: string | Uint8Array) {
    const lab = join(directory(), 'two-nodes.clab.yml');
    copyFileSync('labs/two-nodes/two-nodes.clab.yml', lab);
    writeFileSync(`${lab}.annotations.json`, content);
    return readLab(lab, {}).topology.drawing;
  }

  it('reads the file next to the lab file, in any supported encoding', () => {
    const text = JSON.stringify(ANNOTATIONS, null, 2);
    const places = { left: { x: 290, y: 35.5 }, right: { x: -430, y: 35 } };
    assert.deepEqual(loadLayout(text), { places });
    assert.deepEqual(loadLayout(`\uFEFF${text.replaceAll('\n', '\r\n')}`), { places });
    assert.deepEqual(loadLayout(Buffer.from(`\uFEFF${text}`, 'utf16le')), { places });
  });

  it('reports an invalid file as a note, and still reads the lab', () => {
    for (const [content, message] of [
      ['', /is not valid JSON/],
      ['{"nodeAnnotations": [', /is not valid JSON/],
      ['[]', /is not a JSON object/],
      [Buffer.alloc(17 * 2 ** 20, ' '), /larger than 16 MiB/],
      [Buffer.from([0x7b, 0xff, 0xfe, 0x80]), /: cannot read \S+annotations\.json/],
    ] as const) {
      const drawing = loadLayout(content);
      assert.deepEqual(drawing?.places, {});
      assert.match(drawing?.problem ?? '', message);
    }
  });

  it('skips invalid positions', () => {
    for (const nodeAnnotations of [
      7,
      [null, 'left', { id: 7, position: { x: 1, y: 1 } }],
      [
        { id: 'left', position: { x: '1', y: 1 } },
        { id: 'right', position: { x: 1e300, y: 1 } },
      ],
    ]) {
      assert.deepEqual(loadLayout(JSON.stringify({ nodeAnnotations })), { places: {} });
    }
  });
});
