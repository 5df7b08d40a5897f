/** The layout of a page without scripts that lists findings. It adds to the stylesheet of run reports. */
export const ARTICLE_STYLE = `
.findings { display: grid; gap: 28px; max-width: 1080px; grid-template-columns: minmax(0, 1fr); overflow-wrap: anywhere }
.findings :is(header, section, article, details) > * + * { margin-top: 10px }
.findings > * { margin: 0 }
.findings h1 { font-size: 24px }
.findings .badge { vertical-align: middle }
.findings h2 { font-size: 18px }
.findings h3 { font-size: 16px }
.findings article { padding: 16px 20px; background: var(--surface); border: 1px solid var(--line); border-radius: 8px }
.findings pre { padding: 8px 12px; white-space: pre-wrap; background: var(--faint); border-radius: 6px }
.findings ul { padding-left: 20px; list-style: disc }
.findings li + li { margin-top: 4px }
.findings a { color: var(--accent) }
.findings summary { cursor: pointer }
@media (max-width: 600px) { .findings { padding: 16px } }
`;
