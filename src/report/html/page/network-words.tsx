import { said, type Said } from './network-state.ts';
import { data } from './state.ts';

const MOST_LINES = 14;
/** what is wrong first */
const ORDER = { bad: 0, wait: 1, lead: 2, off: 3, good: 4 } as const;

/** The picture in words: for who cannot see it, and for who wants to know exactly. */
export function NetworkWords() {
  const lines = linesOf(said.value);
  const shown = lines.slice(0, MOST_LINES);
  return (
    <ul class="net-words" aria-label="Network state">
      {shown.map(({ look, who, say, about }) => (
        <li key={`${who} ${say}`} class={`look-${look}`}>
          <b>{who}:</b> {say}
          {about !== '' && <span class="dim"> ({about})</span>}
        </li>
      ))}
      {lines.length > shown.length && <li class="dim">and {lines.length - shown.length} more</li>}
      {lines.length === 0 && <li class="dim">No faults or observed states at this time.</li>}
    </ul>
  );
}

interface Line {
  readonly look: keyof typeof ORDER;
  readonly who: string;
  readonly say: string;
  /** the step whose fault it is, or the probes that say so */
  readonly about: string;
}

function linesOf(all: readonly Said[]): readonly Line[] {
  const lines = new Map<string, Line>();
  for (const each of all) {
    const line = lineOf(each, all);
    if (line === undefined) continue;
    const key = `${line.who} ${line.say}`;
    const about = [lines.get(key)?.about ?? '', line.about].filter((text) => text !== '');
    lines.set(key, { ...line, about: [...new Set(about)].join(', ') });
  }
  return [...lines.values()].sort((a, b) => ORDER[a.look] - ORDER[b.look]);
}

function lineOf({ shown, say, look, isDouble }: Said, all: readonly Said[]): Line | undefined {
  const { at } = shown;
  const by = shown.about === undefined ? '' : `step ${shown.by}`;
  switch (at.type) {
    case 'node':
      return {
        look: isDouble ? 'bad' : look,
        who: at.node,
        say: isDouble ? `${say}, in conflict with another node` : say,
        about: by,
      };
    case 'port':
      return { look, who: `${at.node} ${at.interface}`, say, about: by };
    case 'link':
      return { look, who: at.link, say, about: by };
    case 'way': {
      const isBoth = all.some(
        (other) =>
          other.say === say &&
          other.shown.by === shown.by &&
          other.shown.at.type === 'way' &&
          other.shown.at.link === at.link &&
          other.shown.at.direction !== at.direction,
      );
      return {
        look,
        who: at.link,
        say: `${say}${isBoth ? ', both directions' : `, ${wayText(at)}`}`,
        about: by,
      };
    }
    // as many as there are links: those that are as they should be need no words
    case 'neighbours': {
      const pair = [at.from, at.to].sort().join(' and ');
      return look === 'good'
        ? undefined
        : { look, who: pair, say: `neighbor state is ${say}`, about: '' };
    }
    case 'flow':
      return {
        look,
        who: at.to === undefined ? at.from : `${at.from} → ${at.to}`,
        say,
        about: shown.by.replace(/[.[].*$/u, ''),
      };
    default:
      return at satisfies never;
  }
}

/** 'from sw-a to sw-b' */
export function wayText({
  link,
  direction,
}: {
  readonly link: string;
  readonly direction: 'a>b' | 'b>a';
}): string {
  const found = data.network.links.find(({ id }) => id === link);
  const ends = [found?.a.node ?? 'a', found?.b.node ?? 'b'];
  const [from, to] = direction === 'a>b' ? ends : ends.reverse();
  return `from ${String(from)} to ${String(to)}`;
}
