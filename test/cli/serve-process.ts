import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { request, type IncomingHttpHeaders, type OutgoingHttpHeaders } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { flakyWanRun } from '../golden/flaky-wan-run.ts';
import { runInProcess } from './chaos.ts';

const main = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

/** Writes a finished run with its reports. */
export async function writeRun(directory: string, seed = 1): Promise<void> {
  writeLogs(directory, flakyWanRun(seed));
  const { code, stderr } = await runInProcess(['report', directory]);
  if (code !== 0) throw new Error(stderr);
}

/** Writes a finished run without reports. */
export function writeLogs(directory: string, { run, events, host }: ReturnType<typeof flakyWanRun>): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'run.json'), JSON.stringify(run));
  writeFileSync(join(directory, 'engine.json'), '{}');
  writeFileSync(join(directory, 'events.ndjson'), events);
  writeFileSync(join(directory, 'host.ndjson'), host);
}

export interface ServeResponse {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Runs the built `chaos serve` on a free loopback port. */
export class ServeProcess {
  readonly url: URL;
  readonly child: ChildProcess;

  private constructor(child: ChildProcess, url: string) {
    this.child = child;
    this.url = new URL(url);
  }

  static async start(directory: string, ...options: readonly string[]): Promise<ServeProcess> {
    const argv = [main, 'serve', directory, '--port', '0', ...options];
    const child = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
    let output = '';
    for await (const chunk of child.stdout) {
      output += String(chunk);
      if (output.endsWith('\n')) break;
    }
    return new ServeProcess(child, output.trim());
  }

  /** @param path sent unchanged, without normalization */
  get(path: string, headers: OutgoingHttpHeaders = {}, method = 'GET'): Promise<ServeResponse> {
    const { hostname, port } = this.url;
    return new Promise((resolve, reject) => {
      const outgoing = request({ hostname, port, path, headers, method, agent: false }, (response) => {
        let body = '';
        response.setEncoding('utf8');
        response.on('data', (chunk: string) => (body += chunk));
        response.on('end', () => {
          resolve({ status: response.statusCode, headers: response.headers, body });
        });
      });
      outgoing.on('error', reject);
      outgoing.end();
    });
  }

  /** Waits until the server has read the runs. Before that, it responds with 503. */
  async waitUntilLoaded(path = '/'): Promise<void> {
    while ((await this.get(`${path}?live`)).status === 503) continue;
  }

  /** @returns the exit code */
  async stop(signal: NodeJS.Signals = 'SIGINT'): Promise<number | null> {
    if (this.child.exitCode !== null) return this.child.exitCode;
    const ended = once(this.child, 'exit');
    this.child.kill(signal);
    return ((await ended) as [number | null])[0];
  }
}
