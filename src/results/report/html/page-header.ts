import { getOwn } from '../../../base/collections/maps.ts';
import { OUTCOME_LABELS } from '../format-values.ts';

/** The top of every page. All texts are plain text. */
export interface PageHeader {
  /** The last item of the navigation, such as 'Sweep'. */
  readonly kind: string;
  /** The main heading, usually the name of the scenario or the lab. */
  readonly title: string;
  /** Selects the color, for example 'pass' or 'fail'. It is empty if the page has no result. */
  readonly outcome: string;
  /** The label next to the title. The default is the name of the outcome, and an empty string omits it. */
  readonly label?: string | undefined;
  /** The description of the scenario. */
  readonly about?: string | undefined;
  /** The most important sentence of the page. */
  readonly answer?: string | undefined;
  /** Further paragraphs. */
  readonly notes?: readonly string[] | undefined;
  /** The items of the last line, such as the date and the number of runs. */
  readonly facts?: readonly string[] | undefined;
}

/** Creates an element. Preact's `h` fits, so pages with and without Preact can share one header. */
export type CreateElement<Node> = (
  tag: string,
  attributes: Readonly<Record<string, string>>,
  ...children: readonly (Node | string)[]
) => Node;

interface HeaderParts<Node> {
  /** The URL of the dashboard, if the page has one and is not the dashboard itself. */
  readonly dashboardHref?: string | undefined;
  /** Content between the notes and the facts. */
  readonly details?: Node | undefined;
}

export function buildPageHeader<Node>(
  h: CreateElement<Node>,
  header: PageHeader,
  { dashboardHref, details }: HeaderParts<Node> = {},
): Node {
  const { kind, title, outcome, about = '', answer = '', notes = [], facts = [] } = header;
  const { label = getOwn(OUTCOME_LABELS, outcome) ?? '' } = header;
  const optional = (tag: string, name: string, text: string): Node | string =>
    text === '' ? '' : h(tag, { class: name }, text);
  return h(
    'header',
    { class: `hero ${outcome}` },
    h(
      'div',
      { class: 'hero-content' },
      h(
        'nav',
        { class: 'brand', 'aria-label': 'Pages' },
        h('span', { class: 'logo' }, 'chaos'),
        dashboardHref === undefined ? '' : h('a', { href: dashboardHref }, 'Dashboard'),
        h('span', { 'aria-current': 'page' }, kind),
      ),
      h('div', { class: 'title' }, h('h1', {}, title), optional('span', `pill ${outcome}`, label)),
      optional('p', 'about', about),
      optional('p', 'answer', answer),
      ...notes.map((note) => optional('p', 'judgement', note)),
      details ?? '',
      optional('p', 'run-info', facts.join(' · ')),
    ),
  );
}
