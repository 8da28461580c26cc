// Recovers the request of a curl or wget command that ran in a container.

import { flagList } from '../../../command/flags.ts';
import { scan } from '../../../command/scan.ts';
import { shellSplit } from '../../../command/shell-words.ts';
import { attempt } from '../../../lib/errors.ts';
import { curlFlags } from '../curl/options.ts';

export interface ClientCommand {
  url: string;
  method: string;
  /** The options of the terminal's curl that send the same headers to the same address. */
  options: string[];
  /** False unless it is a plain GET. */
  isRepeatable: boolean;
}

const wgetFlags = flagList(`q|quiet S|server-response O|output-document= o|output-file= T|timeout= t|tries= header=
  U|user-agent= P|directory-prefix= Y|proxy= no-check-certificate spider method= post-data= post-file= body-data=`);
const bodyFlag = /^(?:data|json|form|post|body)/;
/** The flags that the terminal's curl receives as they are. */
const forwardedFlags = ['header', 'resolve', 'connect-to', 'user', 'user-agent'];

const clientPath = /^(?:.*\/)?(?:curl|wget)$/;
/** A call in a script. Its arguments end at an unquoted operator or redirection. */
const call = /\b(?<program>curl|wget) (?<args>(?:'[^']*'|"[^"]*"|(?!\d?>)[^;&|\n'"()<>])*)/g;
const afterPrompt = /[#$] (?<typed>.*)/;
const shellExpansion = /[$`]/;

function methodImpliedBy(flag: string): string | undefined {
  if (bodyFlag.test(flag)) return 'POST';
  if (flag === 'upload-file') return 'PUT';
  if (flag === 'head' || flag === 'spider') return 'HEAD';
  return undefined;
}

function parse(program: string, words: string[]): ClientCommand | undefined {
  let url: string | undefined;
  let method: string | undefined;
  let implied: string | undefined;
  let hasConfig = false;
  // BusyBox's wget verifies no certificates.
  const options = program === 'wget' ? ['-k'] : [];
  for (const token of scan(words, program === 'curl' ? curlFlags : wgetFlags, { style: 'getopt' })) {
    if (token.type === 'operand') url = token.value;
    if (token.type !== 'flag' && token.type !== 'error') continue;
    const name = token.type === 'flag' ? token.spec.name : token.error.flag.slice('--'.length);
    const value = token.type === 'flag' ? token.value : '';
    implied ??= methodImpliedBy(name);
    if (name === 'url') url = value;
    else if (name === 'request' || name === 'method') method = value.toUpperCase();
    else if (name === 'insecure') options.push('-k');
    else if (name === 'K' || name === 'config') hasConfig = true;
    else if (forwardedFlags.includes(name)) options.push(`--${name}`, value);
  }

  // The container's shell expanded these, so their values are unknown.
  if (!url || [url, ...options].some((word) => shellExpansion.test(word))) return undefined;
  method ??= implied ?? 'GET';
  return { url, method, options, isRepeatable: method === 'GET' && !implied && !hasConfig };
}

/** The requests in a command line or, for an interactive shell, in what the terminal showed. Oldest first. */
export function clientCommands(command: readonly string[], screen: string): (ClientCommand | undefined)[] {
  for (const [index, word] of command.entries()) {
    if (!clientPath.test(word)) continue;
    const program = word.endsWith('curl') ? 'curl' : 'wget';
    return [parse(program, command.slice(index + 1))];
  }

  let calls = [...command.join('\n').matchAll(call)];
  if (calls.length === 0) {
    const typed = screen.split('\n').flatMap((line) => afterPrompt.exec(line)?.groups?.typed ?? []);
    calls = [...typed.join('\n').matchAll(call)];
  }
  return calls.map(({ groups }) => {
    const { program = '', args = '' } = groups ?? {};
    const words = attempt(() => shellSplit(args)) ?? [];
    return parse(program, words);
  });
}
