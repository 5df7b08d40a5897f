import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { jsonText } from '../../errors.ts';
import { defineCommand } from '../command.ts';
import type { LabNodeState } from '../../record/lab-control.ts';
import type { Io } from '../io.ts';
import { talkTo } from '../../runner/held-lab/lab-client.ts';
import { heldLabs, type HeldLab } from '../../runner/held-lab/lab-directory.ts';
import { table } from '../table.ts';

export const command = defineCommand({
  name: 'list',
  about: 'list the running labs with their nodes and addresses',
  positionals: [],
  options: { json: { type: 'boolean', about: 'print the list as JSON' } },
  examples: [],
  onLabHost: 'whole',
  async run({ json }, io) {
    const labs = [];
    for (const lab of heldLabs(io.env)) labs.push({ lab, nodes: await nodesOf(lab) });
    if (json) {
      const list = labs.map(({ lab, nodes }) => ({ ...lab, description: lab.file, nodes }));
      io.out(jsonText(list));
    } else if (labs.length === 0) {
      io.err('no lab is running\n');
    } else {
      for (const { lab, nodes } of labs) sayLab(io, lab, nodes);
    }
    return 0;
  },
});

async function nodesOf(lab: HeldLab): Promise<readonly LabNodeState[]> {
  // one that is coming up has no socket yet
  if (!lab.isHeld || !existsSync(lab.socket)) return [];
  const conversation = await talkTo(lab);
  conversation.send({ type: 'list' });
  for await (const reply of conversation.replies) if (reply.type === 'nodes') return reply.nodes;
  return [];
}

function stateOf(lab: HeldLab): string {
  if (lab.isHeld) return existsSync(lab.socket) ? lab.file : `${lab.file} (starting)`.trim();
  const otherwise = lab.startedAt === '' ? 'it failed to start' : 'it was killed';
  const [why = ''] = (lab.failure ?? otherwise).split('\n');
  const logs = join(lab.directory, 'logs');
  return `not running: ${why}\n  its logs are in ${logs}; chaos cleanup removes them`;
}

function sayLab(io: Io, lab: HeldLab, nodes: readonly LabNodeState[]): void {
  io.out(`${lab.name}  ${stateOf(lab)}\n`);
  const rows = nodes.map((node) => [`  ${node.name}`, node.image, node.addresses.join(', ')]);
  if (rows.length > 0) io.out(`${table(rows).join('\n')}\n`);
}
