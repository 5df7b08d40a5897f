import type { DaemonResponse } from './daemon-session.ts';
import { type RoutingProtocol, getProtocolTitle } from '../../../model/events/routing-protocols.ts';

/** Detects that an observer's routing daemon never ran on any of its nodes. */
export class AbsentProtocolDetector {
  #wasDown = false;
  #mayHaveRun = false;

  /** A daemon that does not respond (`null`) may be running. */
  onResponse(response: DaemonResponse<object>): void {
    if (response === 'down') this.#wasDown = true;
    else this.#mayHaveRun = true;
  }

  /** Returns the notice, if there is one. Call it at the end of the run, because a daemon may start late. */
  getNotice(id: string, protocol: RoutingProtocol): string | undefined {
    if (!this.#wasDown || this.#mayHaveRun) return undefined;
    return `${id}: no observed node ran ${getProtocolTitle(protocol)} during this run. Enable its daemon in the lab, or remove this observer.`;
  }
}
