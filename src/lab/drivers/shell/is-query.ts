import { basename } from 'node:path';
import { SHELL } from '../../../model/topology/harmless-failure.ts';

/** Matches the commands that only read state or send test traffic. */
const QUERY = new RegExp(
  `^(?:${[
    String.raw`(?:ping6?|arping|fping|traceroute6?|tracepath|mtr|dig|nslookup|host)(?: |$)`,
    String.raw`(?:test|\[|true|false|sleep|echo|cat|ls|grep|head|tail|wc|jq|which|command -v|pgrep|pidof|ps|ss|netstat)(?: |$)`,
    String.raw`(?:ip|bridge|tc)(?: -\w+)* \w+(?: (?:show|list|get|sh|ls)\b.*)?$`,
    String.raw`(?:birdc|brctl|wg) show\b|nft list |ip6?tables(?: -t \w+)? -[CLS]\b|nc -\w*z|iperf3? (?:.* )?-c |wget .*(?:--spider|O ?-(?: |$))`,
    String.raw`sysctl(?: -[aneNq]+)*(?: \w[\w./-]*)*$`,
    String.raw`curl (?!(?:.* )?(?:-[a-zA-Z]*[XdFTO]|-[a-zA-Z]*o(?! /dev/null)|--(?:request|data|form|upload|json|output|remote)))`,
  ].join('|')})`,
  'u',
);
const HARMLESS_REDIRECTION = /[\d&]?>>? ?(?:\/dev\/null|&\d)/gu;

/**
 * Checks whether a command certainly leaves a node's configuration unchanged. Scripts use such commands to wait for the
 * lab and to test it, so their failure is not a failure of the setup.
 */
export function isQuery([program = '', ...words]: readonly string[]): boolean {
  const name = basename(program);
  if (name === 'timeout') return isQuery(words.slice(1));
  if (name === 'vtysh')
    return (
      words.length > 0 && words.every((word) => /^(?:-c$|(?:do )?(?:sh|show|ping|traceroute) [^\n]*$)/u.test(word))
    );
  if (!SHELL.test(name)) return QUERY.test([name, ...words].join(' '));
  const script = words[1]?.replaceAll(HARMLESS_REDIRECTION, '');
  if (!/^-l?c$/u.test(words[0] ?? '') || script === undefined || /[>`]|\$\(/u.test(script)) return false;
  const commands = script.split(/[;&|\n]+/u).filter((command) => command.trim() !== '');
  return commands.every((command) => isQuery(splitWords(command)));
}

function splitWords(command: string): readonly string[] {
  return [...command.matchAll(/"([^"]*)"|'([^']*)'|\S+/gu)].map(([word, double, single]) => double ?? single ?? word);
}
