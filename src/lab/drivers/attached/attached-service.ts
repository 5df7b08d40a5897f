import { processesInNetns, readProcess, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { toNodeRef } from '../../undo/refs.ts';
import { formatCannotRestart, buildProgramStartCommand } from '../../undo/programs.ts';
import { saveProgram, type SavedProgram } from '../../undo/saved-program.ts';
import type { UndoAction } from '../../undo/undo-action.ts';
import type { NodeService } from '../lab.ts';
import type { ContainerNode } from '../containerlab/containers/container-node.ts';

const RESTART_TIMEOUT_S = 5;

/**
 * Waits for a supervisor (watchfrr, an init) to restart the program `$1`. After the timeout, it runs the remaining
 * arguments to start the program. A zombie does not count as running.
 */
const START_UNLESS_RUNNING_SCRIPT = `name=$1; shift; tries=$((${RESTART_TIMEOUT_S} * 10))
while [ $tries -gt 0 ]; do
  for status in /proc/[0-9]*/status; do
    seen=; state=
    while read -r key value rest; do
      case $key in Name:) seen=$value ;; State:) state=$value; break ;; esac
    done <$status 2>/dev/null
    [ "$seen" = "$name" ] && [ "$state" != Z ] && exit 0
  done
  sleep 0.1; tries=$((tries - 1))
done
exec "$@"
`;

const FAIL_SCRIPT = 'echo "$1" >&2; exit 1';

/**
 * A daemon in an existing lab. chaos did not start it, so it finds the process by name and restarts it with its saved
 * command line.
 */
export class AttachedService implements NodeService {
  readonly name: string;
  readonly #node: ContainerNode;
  /** The data that is needed to restart the program. It can be read only while the program runs. */
  #program: SavedProgram | undefined;

  constructor(node: ContainerNode, { command }: ProcessInfo) {
    this.#node = node;
    this.name = command;
  }

  /** The PID of the first running process with this name. */
  get pid(): number | null {
    const found = processesInNetns(this.#node.netnsFd).find(
      ({ command, state }) => command === this.name && state !== 'Z',
    );
    return found?.pid ?? null;
  }

  getRestartAction(): UndoAction {
    const shown = `${this.#node.name}: ${this.name} is running`;
    return { do: 'run', node: toNodeRef(this.#node), argv: this.#restartCommand, rc: 0, shown, starts: this.name };
  }

  get #restartCommand(): readonly string[] {
    const { pid } = this;
    const running = pid === null ? undefined : readProcess(pid);
    if (running !== undefined) this.#program = saveProgram(running, this.#node.initPid);
    const program = this.#program;
    if (program === undefined) throw new Error(`${this.#node.name}: ${this.name} is not running`);
    const start =
      program.unknown === undefined
        ? buildProgramStartCommand(program)
        : ['sh', '-c', FAIL_SCRIPT, 'sh', formatCannotRestart(program)];
    return ['sh', '-c', START_UNLESS_RUNNING_SCRIPT, 'sh', this.name, ...start];
  }

  async start(): Promise<void> {
    const { code, stderr } = await this.#node.exec(this.#restartCommand, { isRestart: true });
    if (code !== 0) throw new Error(`${this.#node.name}: ${this.name} failed to start: ${stderr}`);
  }
}
