/** Separates the arguments of a command, in a shell or in a YAML or JSON list. */
const GAP = String.raw`(?:["']?,)?[ \t]+|["'],`;
/** Any arguments of the same command. */
const ARGUMENTS = String.raw`(?:[^\n;|&]|(?<=\\)\n){0,300}?`;
/** With two arguments, the first one of Redis's AUTH is the user. */
const REDIS_USER = String.raw`default(?:${GAP})|[\w.-]+ +(?=[^\s|&<>#\\(-])(?!\d>)`;
const toOption = (program: string, option: string): string =>
  String.raw`\b(?:${program})\b${ARGUMENTS}[\s"',]${option}`;

/** The texts that come just before a password. They do not occur in prose, so even an ordinary word after them is a secret. */
const PREFIXES = [
  toOption('(?:redis|valkey)-(?:cli|benchmark)', `(?:-a(?:${GAP})|(?:AUTH|auth)(?:${GAP})(?:${REDIS_USER})?)`),
  // With a space after -p, these programs ask for the password.
  toOption(String.raw`(?:mysql|mariadb)(?:-?(?:admin|backup|binlog|check|dump|import|show|slap))?(?=[\s"',])`, '-p'),
  toOption('sshpass|gnmic|mongo(?:sh|dump|restore)?', `-p(?:${GAP})`),
  toOption('ldap(?:search|add|modify|whoami)', `-w(?:${GAP})`),
  toOption('mosquitto_[ps]ub|sqlcmd', `-P(?:${GAP})`),
  // The name of the user comes first.
  toOption('[a-z]{2,20}ctl', String.raw`(?:(?:add|authenticate)_user|change_password)(?:${GAP})[^\s,]+(?:${GAP})`),
  toOption('snmp(?:bulk)?(?:get|getnext|walk|set|trap)', `-[cAX](?:${GAP})`),
  toOption('curl|etcdctl', String.raw`(?:-[a-zA-Z]*u|--(?:proxy-)?user)(?:=|${GAP})?["']?[^\s:"']+:`),
  String.raw`\bwsrep[-_]sst[-_]auth *= *["']?[^\s:"']+:`,
  String.raw`\b(?:IDENTIFIED|identified)(?: (?:WITH|with) \w+)? (?:BY|by) (?=["'])`,
  String.raw`\b(?:PresharedKey|REDISCLI_AUTH|VALKEYCLI_AUTH|MYSQL_PWD) *= *`,
  String.raw`\bprimaryauth(?:${GAP})`,
  // The name of the master comes first.
  String.raw`\bsentinel(?:${GAP})["']?auth-pass(?:${GAP})[^\s,]+(?:${GAP})`,
  String.raw`\b(?:sentinel set|SENTINEL SET) \S+ auth-pass `,
  String.raw`\b(?:user|setuser|SETUSER) \S+ (?:on|off) (?:[^\s>]+ ){0,10}?["']?>`,
  String.raw`Authorization:?\\? "?(?:Basic|Bearer)\\? `,
  String.raw`\bBasic (?=[A-Za-z\d+/]{0,40}[a-z][A-Z\d][A-Za-z\d+/]{6})`,
  String.raw`\b(?:PASSWORD\(|password=')(?='[^'\s])`,
  String.raw`\bstats auth [^\s:]+:`,
];
/** The configuration commands of routers that end with a key. */
const ROUTER_COMMANDS = [
  String.raw`message-digest-key \d+ md5|authentication-key|key-string|hash-algo \S+ key|rip authentication string`,
  String.raw`(?:neighbor|username|machine \S+ login) \S+ password|password (?:clear|md5)|enable (?:password|secret)|nhrp authentication`,
  String.raw`username \S+ (?:privilege \d+ )?secret|createUser \S+ (?:MD5|SHA[\d-]*)|com2sec6? \S+ \S+|snmp-server community|(?:tacacs|radius)-server (?:host \S+ )?key`,
];

/**
 * Each pattern captures a secret in one of its groups, even if it is an ordinary word. A syntax with a word about
 * credentials needs no pattern unless logs quote it: see find-after-keyword.ts.
 */
export const COMMAND_PASSWORDS: readonly RegExp[] = [
  new RegExp(String.raw`(?:${PREFIXES.join('|')})(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"']*[^\s"',;\]]))`, 'dgu'),
  // A digit before the key is its encryption type. In a message, a quote or a separator may follow the key.
  new RegExp(String.raw`\b(?:${ROUTER_COMMANDS.join('|')}) +(?:\d +)?(\S+?)(?=["']?[,:;\]]?(?:\s|$))`, 'dgu'),
  /:\/\/[^\s:/@]*:([^\s/"']+)@/dgu,
  // The address of a database in Go.
  /(?<![\w-])[\w-]{1,40}:([^\s"']{1,200})@tcp\(/dgu,
  // The health check of Redis in HAProxy.
  /\bauth\\? (?:[\w-]{1,40}\\? )?([^\s\\]{1,200})\\r\\n/dgiu,
  // The default of a variable.
  /\$\{\w{0,60}(?:PASS(?:WORD|WD)?|SECRET|TOKEN):?[-=]([^\s$}]{1,200})\}/dgu,
  // A password on standard input.
  /\becho ["']?[\w-]{1,40}:([^\s"']{1,200})["']? *\| *(?:sudo )?chpasswd/dgu,
  /\becho ["']?([^\s"']{1,200})["']? *\|[^\n|]{0,200}--password-stdin/dgu,
];
