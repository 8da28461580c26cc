// curl's command line.

import type { CommandContext } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import type { Cookies } from './cookies.ts';
import { type Override, parseConnectTo, parseResolve } from './overrides.ts';

export interface Request {
  url: string;
  method?: string;
  headers: Headers;
  data: string[];
  form?: FormData | undefined;
  /** There where a file of cookies is read or written; `cookieFile` is the one to write. */
  cookies?: Cookies;
  cookieFile?: string;
  /** Where the body goes; undefined is standard output. */
  output?: string | undefined;
  remoteName: boolean;
  silent: boolean;
  showErrors: boolean;
  fail: boolean;
  head: boolean;
  include: boolean;
  verbose: boolean;
  get: boolean;
  follow: boolean;
  write: string;
  seconds: number;
  resolve: Override[];
  connectTo: Override[];
  /** The file of --dump-header. */
  headerFile?: string;
  /** The strings are file names. */
  tls: { insecure?: boolean; cacert?: string; cert?: string; key?: string };
}

const valued = 'XHdouwmAebFTEYyzxrcKPQCD';
const long: Record<string, string> = {
  request: 'X',
  header: 'H',
  data: 'd',
  'data-raw': 'raw',
  'data-binary': 'd',
  'data-urlencode': 'encoded',
  json: 'j',
  output: 'o',
  user: 'u',
  'write-out': 'w',
  'max-time': 'm',
  'connect-timeout': 'm',
  'user-agent': 'A',
  cookie: 'b',
  'cookie-jar': 'c',
  form: 'F',
  'upload-file': 'T',
  range: 'r',
  referer: 'e',
  silent: 's',
  'show-error': 'S',
  fail: 'f',
  head: 'I',
  include: 'i',
  verbose: 'v',
  get: 'G',
  'remote-name': 'O',
  location: 'L',
  url: 'U',
  resolve: 'resolve',
  'connect-to': 'connect-to',
  'dump-header': 'D',
  insecure: 'k',
  cacert: 'cacert',
  cert: 'E',
  key: 'key',
};
const ignoredWithValue =
  /^--(capath|retry|retry-delay|retry-max-time|cert-type|key-type|proxy|noproxy|interface|max-redirs|limit-rate)$/;

/** Throws messages that begin with curl's number. */
export async function readOptions(args: string[], run: CommandContext): Promise<Request> {
  const request: Request = {
    url: '',
    headers: new Headers(),
    data: [],
    remoteName: false,
    silent: false,
    showErrors: false,
    fail: false,
    head: false,
    include: false,
    verbose: false,
    get: false,
    follow: false,
    write: '',
    seconds: 0,
    resolve: [],
    connectTo: [],
    tls: {},
  };
  const files = filesIn(run.state, run.io.files);
  const contentOf = async (file: string) => {
    const content = file === '-' ? await run.input.text() : await files.read(file);
    if (content === undefined) throw new Error(`(26) Failed to open ${file}`);
    return content;
  };
  const textOf = async (file: string) => {
    const content = await contentOf(file);
    return typeof content === 'string' ? content : new TextDecoder().decode(content);
  };
  let keptCookies: string | undefined;
  const take = async (letter: string, value: string) => {
    if (letter === 'X') request.method = value;
    else if (letter === 'H') {
      const at = value.indexOf(':');
      if (at > 0) request.headers.set(value.slice(0, at).trim(), value.slice(at + 1).trim());
    } else if (letter === 'd' || letter === 'j') {
      request.data.push(value.startsWith('@') ? await textOf(value.slice(1)) : value);
      if (letter === 'j') request.headers.set('content-type', 'application/json');
    } else if (letter === 'encoded') {
      const [, name = '', sign, text = value] = /^([^=]*)(=)(.*)/s.exec(value) ?? /^([^@]*)(@)(.*)/s.exec(value) ?? [];
      request.data.push(`${name && `${name}=`}${encodeURIComponent(sign === '@' ? await textOf(text) : text)}`);
    } else if (letter === 'F') {
      const [, name, sign, text = ''] = /^([^=]*)=([@<]?)(.*)/s.exec(value) ?? [];
      if (name === undefined) throw new Error('(2) option -F: is badly used here');
      const [file = '', type = ''] = text.split(';type=');
      request.form ??= new FormData();
      if (sign === '@')
        request.form.append(name, new Blob([(await contentOf(file)).slice()], { type }), file.split('/').at(-1));
      else request.form.append(name, sign ? await textOf(file) : text);
    } else if (letter === 'b') {
      if (value.includes('=')) request.headers.set('cookie', value);
      else keptCookies = await textOf(value).catch(() => '');
    } else if (letter === 'T')
      throw new Error('(2) option -T is not supported: -X PUT --data-binary @FILE sends a file');
    else if (letter === 'raw') request.data.push(value);
    else if (letter === 'c') request.cookieFile = value;
    else if (letter === 'e') request.headers.set('referer', value);
    else if (letter === 'r') request.headers.set('range', `bytes=${value}`);
    else if (letter === 'o') request.output = value;
    else if (letter === 'u') request.headers.set('authorization', `Basic ${btoa(value)}`);
    else if (letter === 'w') request.write = value;
    else if (letter === 'm') request.seconds = Number(value);
    else if (letter === 'A') request.headers.set('user-agent', value);
    else if (letter === 'U') request.url = value;
    else if (letter === 'resolve') request.resolve.unshift(parseResolve(value));
    else if (letter === 'connect-to') request.connectTo.push(parseConnectTo(value));
    else if (letter === 'cacert' || letter === 'key') request.tls[letter] = value;
    else if (letter === 'E') request.tls.cert = value;
    else if (letter === 'k') request.tls.insecure = true;
    else if (letter === 'D') request.headerFile = value;
    else if (letter === 's') request.silent = true;
    else if (letter === 'S') request.showErrors = true;
    else if (letter === 'f') request.fail = true;
    else if (letter === 'I') request.head = true;
    else if (letter === 'i') request.include = true;
    else if (letter === 'v') request.verbose = true;
    else if (letter === 'G') request.get = true;
    else if (letter === 'L') request.follow = true;
    else if (letter === 'O') request.remoteName = true;
  };
  for (let i = 0; i < args.length; i++) {
    const arg = args[i]!;
    if (ignoredWithValue.test(arg)) i++;
    else if (arg.startsWith('--')) {
      const [name = '', value] = [
        arg.slice(2).split('=')[0],
        arg.includes('=') ? arg.slice(arg.indexOf('=') + 1) : undefined,
      ];
      const letter = long[name];
      if (letter)
        await take(letter, valued.includes(letter) || /[jU]|../.test(letter) ? (value ?? args[++i] ?? '') : '');
    } else if (arg.startsWith('-') && arg.length > 1) {
      for (let at = 1; at < arg.length; at++) {
        const letter = arg[at]!;
        if (!valued.includes(letter)) await take(letter, '');
        else {
          await take(letter, arg.slice(at + 1) || (args[++i] ?? ''));
          break;
        }
      }
    } else request.url = arg;
  }
  if (keptCookies !== undefined || request.cookieFile)
    request.cookies = new (await import('./cookies.ts')).Cookies(keptCookies);
  return request;
}
