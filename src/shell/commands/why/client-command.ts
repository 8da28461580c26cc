// Recovers the request of a curl or wget command that ran in a container.

import { flagList } from '../../../base/command/flags.ts';
import { scan } from '../../../base/command/scan.ts';
import { commandsOf, wordsOf } from '../../../base/lib/shell-commands.ts';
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

/** Finds the client after a wrapper such as `timeout`, or in the script of `sh -c`. */
function requestsIn(words: readonly string[]): (ClientCommand | undefined)[] {
  const index = words.findIndex((word) => clientPath.test(word));
  if (index >= 0) return [parse(words[index]!.endsWith('curl') ? 'curl' : 'wget', words.slice(index + 1))];
  const scriptFlag = words.findIndex((word) => /^-[a-z]*c$/.test(word));
  return scriptFlag > 0 ? requestsInScript(words[scriptFlag + 1] ?? '') : [];
}

const requestsInScript = (script: string) => commandsOf(script).map(wordsOf).flatMap(requestsIn);

/** The requests in a command line or, for an interactive shell, in what the terminal showed. Oldest first. */
export function clientCommands(command: readonly string[], screen: string): (ClientCommand | undefined)[] {
  const requests = requestsIn(command);
  if (requests.length > 0) return requests;
  const typed = screen.split('\n').flatMap((line) => afterPrompt.exec(line)?.groups?.typed ?? []);
  return typed.flatMap(requestsInScript);
}
