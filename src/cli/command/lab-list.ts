import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { toSafeJson } from '../../base/errors/chaos-error.ts';
import { alignColumns } from '../../results/report/columns.ts';
import { defineCommand } from '../command.ts';
import type { LabNodeState } from '../../model/events/lab-control.ts';
import type { Io } from '../io.ts';
import { connectToLab } from '../../orchestration/runner/held-lab/lab-client.ts';
import { listBackgroundLabs, type BackgroundLab } from '../../orchestration/runner/held-lab/lab-directory.ts';

export const command = defineCommand({
  about: 'list the running labs with their nodes and addresses',
  positionals: [],
  options: { json: { type: 'boolean', about: 'print the list as JSON' } },
  examples: [],
  labHostMode: 'forward-command',
  async run({ json }, io) {
    const labs = [];
    for (const lab of listBackgroundLabs(io.env)) labs.push({ lab, nodes: await queryNodes(lab) });
    if (json) {
      const list = labs.map(({ lab, nodes }) => ({ ...lab, description: lab.file, nodes }));
      io.out(toSafeJson(list));
    } else if (labs.length === 0) {
      io.err('no lab is running\n');
    } else {
      for (const { lab, nodes } of labs) printLab(io, lab, nodes);
    }
    return 0;
  },
});

async function queryNodes(lab: BackgroundLab): Promise<readonly LabNodeState[]> {
  // A lab that is still starting has no socket yet.
  if (!lab.isHeld || !existsSync(lab.socket)) return [];
  const connection = await connectToLab(lab);
  connection.send({ type: 'list' });
  for await (const reply of connection.replies) if (reply.type === 'nodes') return reply.nodes;
  return [];
}

function formatLabState(lab: BackgroundLab): string {
  if (lab.isHeld) return existsSync(lab.socket) ? lab.file : `${lab.file} (starting)`.trim();
  const defaultReason = lab.startedAt === '' ? 'it failed to start' : 'it was killed';
  const [reason = ''] = (lab.failure ?? defaultReason).split('\n');
  const logs = join(lab.directory, 'logs');
  return `not running: ${reason}\n  its logs are in ${logs}; chaos cleanup removes them`;
}

function printLab(io: Io, lab: BackgroundLab, nodes: readonly LabNodeState[]): void {
  io.out(`${lab.name}  ${formatLabState(lab)}\n`);
  const rows = nodes.map((node) => [`  ${node.name}`, node.image, node.addresses.join(', ')]);
  if (rows.length > 0) io.out(`${alignColumns(rows).join('\n')}\n`);
}
