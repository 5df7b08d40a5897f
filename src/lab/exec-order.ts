import type { ServiceSpec } from '../service/service.ts';
import { runExecLines } from './exec-lines.ts';
import type { LabContext, StartedNode } from './lab.ts';

interface LaunchableService {
  readonly spec: ServiceSpec;
  launch(signal: AbortSignal): Promise<void>;
}

/** Runs a node's `exec` lines and starts each `afterExec` service: before the first line that uses it, or after the last line. */
export async function runExecLinesWithServices(
  node: Pick<StartedNode, 'name' | 'topology' | 'initPid' | 'exec'>,
  services: readonly LaunchableService[],
  context: LabContext,
): Promise<void> {
  const { exec } = node.topology;
  const startPosition = ({ spec }: LaunchableService): number => spec.beforeExecLine ?? exec.length;
  let nextLine = 0;
  const runUpTo = async (end: number): Promise<void> => {
    if (end === nextLine) return;
    const partialNode = {
      name: node.name,
      topology: { ...node.topology, exec: exec.slice(nextLine, end) },
      // A node without services gets its init process with the first command.
      get initPid() {
        return node.initPid;
      },
      exec: node.exec.bind(node),
    };
    nextLine = end;
    await runExecLines(partialNode, context);
  };
  const lateServices = services.filter(({ spec }) => spec.afterExec === true);
  for (const service of lateServices.sort((a, b) => startPosition(a) - startPosition(b))) {
    await runUpTo(startPosition(service));
    await service.launch(context.signal);
  }
  await runUpTo(exec.length);
}
