// The VitePress configuration. build.mjs loads it through a file in its staging directory.
import { slug } from 'github-slugger';
import { miniSearch } from './search.mjs';

/** Matches links to samples and downloads, which the browser must load itself instead of VitePress's router. */
const STATIC_FILE = /^(?:\.\.?\/)*(?:samples|files)\//;

function configureMarkdown(markdown) {
  const { rules } = markdown.renderer;
  const { link_open: renderLink, code_inline: renderCode } = rules;
  rules.link_open = (tokens, index, options, env, renderer) => {
    if (!STATIC_FILE.test(tokens[index].attrGet('href'))) return renderLink(tokens, index, options, env, renderer);
    tokens[index].attrSet('target', '_self');
    return renderer.renderToken(tokens, index, options);
  };
  // Without v-pre, Vue would evaluate `{{...}}` in code.
  rules.code_inline = (tokens, index, ...rest) => {
    tokens[index].attrSet('v-pre', '');
    return renderCode(tokens, index, ...rest);
  };
}

export function createConfig({ base, outDir, sidebar, version }) {
  return {
    base,
    outDir,
    title: 'chaos',
    description: 'Find the worst case of a network failure, before your users do.',
    head: [['link', { rel: 'icon', href: 'data:,' }]],
    srcExclude: ['public/**'],
    // dead-links.mjs checks anchors and static files too.
    ignoreDeadLinks: true,
    // The pages are written for GitHub: its anchors, and no attributes or components.
    markdown: { html: false, attrs: { disable: true }, anchor: { slugify: slug }, config: configureMarkdown },
    // The search index is one large file, which is loaded on the first search.
    vite: { build: { chunkSizeWarningLimit: 4000 } },
    themeConfig: {
      sidebar,
      nav: [
        { text: 'Install', link: '/docs/guides/install' },
        { text: 'Tutorial', link: '/docs/tutorial' },
        { text: 'Sample reports', link: '/sample-reports' },
        { text: version, link: '/CHANGELOG' },
      ],
      outline: [2, 3],
      search: { provider: 'local', options: { detailedView: true, miniSearch } },
    },
  };
}
