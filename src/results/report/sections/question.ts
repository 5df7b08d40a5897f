/**
 * Returns the sentences that end with a question mark in a scenario's description (`about`). Returns the whole text if
 * it has no question.
 */
export function extractQuestion(about: string): string {
  const text = about.replaceAll(/\s+/gu, ' ').trim();
  const questions = text.split(/(?<=[.?!:])\s+(?=\p{Lu})/u).filter((each) => each.endsWith('?'));
  return questions.length === 0 ? text : questions.join(' ');
}
