// The order of the site's sidebar. A name that ends with a slash stands for all other pages of that folder.
const guides = (...names) => names.map((name) => `docs/guides/${name}.md`);
const reference = (...names) => names.map((name) => `docs/reference/${name}.md`);

const SECTIONS = {
  Start: [
    ...guides('install'),
    'docs/tutorial.md',
    'sample-reports.md',
    ...guides('containerlab-topology', 'compose', 'clusters', 'test-your-service'),
    'docs/README.md',
  ],
  'Write tests': [
    ...guides('checks', 'faults', 'worst-case', 'sweeps', 'prefixes', 'existing-labs'),
    'docs/gallery.md',
    'labs/README.md',
  ],
  Investigate: [...guides('reports', 'debugging'), 'docs/troubleshooting.md'],
  Automate: guides('ci', 'ci-variants', 'gate', 'review', 'hunt', 'many-machines', 'queue', 'library'),
  Concepts: [
    'docs/concepts/model.md',
    'docs/concepts/trusting-a-pass.md',
    'docs/concepts/simulated-time.md',
    'docs/concepts/security.md',
    'docs/concepts/',
  ],
  Reference: [
    ...reference('commands', 'scenario', 'scenario-keys', 'faults', 'observers', 'probes', 'lab-files', 'lab-keys'),
    'docs/reference/',
    'docs/upgrade.md',
    'CHANGELOG.md',
  ],
  'Case studies': ['docs/case-studies/README.md', 'docs/case-studies/'],
  Contributing: [
    'CONTRIBUTING.md',
    'docs/contributing/architecture.md',
    'docs/contributing/design-decisions.md',
    'docs/contributing/testing.md',
    'docs/contributing/',
    'SECURITY.md',
  ],
};
const COLLAPSED = ['Reference', 'Case studies', 'Contributing'];

/** Returns the sections with their pages, and the pages under docs/ that are in no section. */
export function arrangePages(pages) {
  const named = Object.values(SECTIONS).flat();
  const expand = (name) =>
    name.endsWith('/') ? pages.filter((page) => page.startsWith(name) && !named.includes(page)).sort() : [name];
  const sections = Object.entries(SECTIONS).map(([text, names]) => ({
    text,
    collapsed: COLLAPSED.includes(text),
    pages: names.flatMap(expand),
  }));
  const listed = sections.flatMap((section) => section.pages);
  return { sections, unlisted: pages.filter((page) => page.startsWith('docs/') && !listed.includes(page)) };
}
