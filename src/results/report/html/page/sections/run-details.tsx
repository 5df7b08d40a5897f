import { useState } from 'preact/hooks';
import { formatCount } from '../../../../../base/text/format.ts';
import { formatMs } from '../../../format-values.ts';
import { isDaemonPackage } from '../../daemon-packages.ts';
import { data } from '../state/state.ts';
import { formatShellCommand } from '../../../../../base/text/shlex.ts';

type DetailRow = readonly [name: string, value: string];

const BUILD_LABELS: Readonly<Record<string, string>> = {
  chaos: 'chaos version',
  kernel: 'Kernel build',
  root: 'Root filesystem digest',
  engine: 'Engine build',
};

/** Shows how to reproduce the run, and the versions that it used. */
export function RunDetails() {
  const { report } = data;
  const { run } = report;
  const { kernel, node, ...packages } = run.versions;
  const daemons = Object.entries(packages).filter(([name]) => isDaemonPackage(name));
  const tools = Object.entries(packages).filter(([name]) => !isDaemonPackage(name));
  const linux = kernel === undefined ? '' : `, Linux ${kernel}`;
  const rows: readonly DetailRow[] = [
    ['Scenario', run.file],
    ['Lab', `${run.lab.file} (${formatCount(run.lab.nodes, 'node')}, ${formatCount(run.lab.links, 'link')})`],
    ['Seed', String(run.seed)],
    ['Started', run.startedAt],
    ['Lab time', formatMs(run.startupMs ?? run.durationMs)],
    ['Wall-clock time', run.wallMs === null ? 'not recorded' : formatMs(run.wallMs)],
    ['Kernel', `${run.kernel}${linux}`],
    ['Clock', `${run.clock === 'warp' ? 'warp clock' : 'real time'}${run.why === '' ? '' : ` (${run.why})`}`],
    ['Driver', run.driver],
    ...(run.git === null
      ? []
      : [['Git commit', `${run.git.head}${run.git.dirty ? ', with uncommitted changes' : ''}`] as const]),
  ];
  const build: readonly DetailRow[] = [
    ['Run checksum', report.digest],
    ...Object.entries(run.build).map(([name, value]): DetailRow => [BUILD_LABELS[name] ?? name, value]),
    ...(node === undefined ? [] : [['Node.js version', node] as const]),
  ];
  return (
    <section aria-labelledby="facts" class="run-details">
      <h2 id="facts">Run details</h2>
      <p class="lead">To reproduce this run:</p>
      <ReproduceCommand />
      {report.notes.length > 0 && (
        <ul class="notes">
          {report.notes.map((note) => (
            <li key={note}>{note}</li>
          ))}
        </ul>
      )}
      {daemons.length > 0 && (
        <>
          <h3>Daemon versions</h3>
          <DetailList class="detail-list daemons" rows={daemons} />
        </>
      )}
      <DetailList class="detail-list" rows={rows} />
      <details class="print-open">
        <summary>Checksum and build</summary>
        <DetailList class="detail-list" rows={build} />
      </details>
      {tools.length > 0 && (
        <details class="print-open">
          <summary>Tools and other packages ({tools.length})</summary>
          <p class="tool-versions">{tools.map((tool) => tool.join(' ')).join(', ')}</p>
        </details>
      )}
    </section>
  );
}

function DetailList(props: { readonly class: string; readonly rows: readonly DetailRow[] }) {
  return (
    <dl class={props.class}>
      {props.rows.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function ReproduceCommand() {
  const command = formatShellCommand(data.report.run.command);
  const [copied, setCopied] = useState(false);
  const copy = (): void => {
    // A page from file:// may have no clipboard. The reader can still select the text.
    const clipboard = navigator.clipboard as Clipboard | undefined;
    void clipboard?.writeText(command).then(() => setCopied(true));
  };
  return (
    <div class="command">
      <code>{command}</code>
      <button type="button" onClick={copy}>
        {copied ? 'Copied' : 'Copy'}
      </button>
    </div>
  );
}
