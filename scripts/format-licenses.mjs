// Collects the licenses of the npm packages in the bundles. Their terms require a copy in every distribution.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * @param {Iterable<string>} bundledFiles the inputs of the bundles
 * @returns {string} the name, version and license text of each package
 */
export function formatLicenses(bundledFiles) {
  const directories = [...bundledFiles].flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []);
  const sections = [...new Set(directories)].map((directory) => {
    const { name, version, license } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
    return `${name} ${version} (${license})\n\n${readLicenseText(directory).trim()}\n`;
  });
  const heading = 'The JavaScript files in this directory contain code from the following packages.\n';
  return [heading, ...new Set(sections.sort())].join(`\n${'-'.repeat(80)}\n`);
}

/** Some packages have their license only at the end of the README. */
function readLicenseText(directory) {
  const names = readdirSync(directory).sort();
  const read = (pattern) =>
    names.filter((name) => pattern.test(name)).map((name) => readFileSync(join(directory, name), 'utf8'));
  const texts = read(/^(?:licen[cs]e|copying|notice)/i);
  const text = texts.length > 0 ? texts.join('\n') : /^#+ *licen[cs]e\s([^]+)/im.exec(read(/^readme/i).join('\n'))?.[1];
  if (text === undefined) throw new Error(`build: ${directory} has no license text, so it cannot be bundled`);
  return text;
}
