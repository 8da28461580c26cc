// Parses curl's command line.

import { type FlagSpec, flagList } from '../../../base/command/flags.ts';
import { scan } from '../../../base/command/scan.ts';
import { type CommandContext, warnIgnored } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { decodeInput } from '../../interpreter/raw-bytes.ts';
import type { Cookies } from './cookies.ts';
import { CurlError } from './errors.ts';
import { type Override, parseConnectTo, parseResolve } from './overrides.ts';
import { ambiguousUrl, expandGlobs } from './urls.ts';

export interface Request {
  url: string;
  method?: string;
  headers: Headers;
  data: string[];
  form?: FormData | undefined;
  /** Set if a cookie file is read or written; `cookieFile` is the one to write. */
  cookies?: Cookies;
  cookieFile?: string;
  /** Where the body goes; undefined is standard output. */
  output?: string | undefined;
  remoteName: boolean;
  createsDirectories: boolean;
  silent: boolean;
  showErrors: boolean;
  fail: boolean;
  head: boolean;
  include: boolean;
  verbose: boolean;
  get: boolean;
  follow: boolean;
  /** The format of --write-out. */
  write: string;
  /** The timeout; 0 for none. */
  seconds: number;
  resolve: Override[];
  connectTo: Override[];
  /** The file of --dump-header. */
  headerFile?: string;
  /** The strings are file names. */
  tls: { insecure?: boolean; cacert?: string; cert?: string; key?: string };
}

type Output = Pick<Request, 'output' | 'remoteName'>;

/** One call of curl, whose options apply to all of its URLs. */
export interface CommandLine {
  /** Has no URL and no output. */
  shared: Request;
  urls: string[];
  /** Each -o or -O belongs to the URL with the same index. */
  outputs: Output[];
  /** The options that concern the call as a whole. */
  switches: Set<string>;
}

const exitCodes = { usage: 2, readError: 26 };
/** What `-d @FILE` leaves out, unlike `--data-binary`, `--json` and a literal value. */
const strippedFromData = /[\r\n\0]/g;

const supported = flagList(`s|silent S|show-error f|fail I|head i|include v|verbose G|get O|remote-name
  L|location k|insecure X|request= H|header= d|data= data-raw= data-binary= data-urlencode= json= o|output= u|user=
  w|write-out= m|max-time= connect-timeout= A|user-agent= b|cookie= c|cookie-jar= F|form= T|upload-file= r|range=
  e|referer= url= resolve= connect-to= D|dump-header= cacert= E|cert= key= h|help
  remote-name-all create-dirs fail-early g|globoff`);
const callSwitches = ['help', 'fail-early', 'globoff', 'remote-name-all'];
/** These and unknown options are ignored, with a warning. */
const ignored = flagList(`capath= retry= retry-delay= retry-max-time= cert-type= key-type= x|proxy= noproxy=
  interface= max-redirs= limit-rate= proto= proto-redir= tls-max= ciphers= max-filesize= keepalive-time= Y= y= z= K= P= Q= C=`);
export const curlFlags = [...supported, ...ignored];

export function usage(program: string, specs: FlagSpec[]): string {
  const lines = specs.map(({ short, name, bare }) => {
    const shortColumn = short ? `-${short},` : '   ';
    const placeholder = bare ? '' : ' VALUE';
    return `  ${shortColumn} --${name}${placeholder}\n`;
  });
  return `Usage: ${program} [options...] URL...\n\nThis is Drydock's own implementation. It accepts these options:\n${lines.join('')}`;
}
export const curlUsage = usage(
  'curl',
  supported.filter(({ name }) => name !== 'upload-file'),
);

/** Options whose absence changes no result: there is no progress meter, buffering, compression, IPv6 or HTTP/2. */
const harmless = /^-([#N4V]|-(version|progress-bar|no-progress-meter|no-buffer|compressed|ipv4|http1\.1|noproxy))$/;

function ignore(flag: string, run: CommandContext): void {
  // Ignoring it would send the data and credentials of one URL to the others.
  if (flag === '--next' || flag === '-:') {
    throw new CurlError(exitCodes.usage, `option ${flag} is not supported: run curl once for each set of options`);
  }
  if (!harmless.test(flag)) warnIgnored('curl', flag, run);
}

/** Throws a CurlError for an invalid option or an unreadable file. */
export async function readCommandLine(args: string[], run: CommandContext): Promise<CommandLine> {
  const request: Request = {
    url: '',
    headers: new Headers(),
    data: [],
    remoteName: false,
    createsDirectories: false,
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
  const line: CommandLine = { shared: request, urls: [], outputs: [], switches: new Set() };
  const files = filesIn(run.state, run.io.files);
  const contentOf = async (file: string) => {
    const content = file === '-' ? await run.input.bytes() : await files.read(file);
    if (content === undefined) throw new CurlError(exitCodes.readError, `Failed to open ${file}`);
    return content;
  };
  const textOf = async (file: string) => new TextDecoder().decode(await contentOf(file));

  /** Takes [NAME]=TEXT, [NAME]@FILE or TEXT. */
  async function addUrlEncoded(value: string): Promise<void> {
    const separator = value.includes('=') ? '=' : '@';
    const at = value.indexOf(separator);
    const prefix = at > 0 ? `${value.slice(0, at)}=` : '';
    const content = value.slice(at + 1);
    const isFile = at >= 0 && separator === '@';
    request.data.push(prefix + encodeURIComponent(isFile ? await textOf(content) : content));
  }

  /** Takes NAME=TEXT, NAME=@FILE to upload a file, or NAME=<FILE to send its text. */
  async function addFormField(value: string): Promise<void> {
    const { name, marker, text = '' } = /^(?<name>[^=]*)=(?<marker>[@<]?)(?<text>.*)/s.exec(value)?.groups ?? {};
    if (name === undefined) throw new CurlError(exitCodes.usage, 'option -F: is badly used here');
    const [file = '', type = ''] = text.split(';type=');
    request.form ??= new FormData();
    if (marker === '@') {
      const content = await contentOf(file);
      request.form.append(name, new Blob([content.slice()], { type }), file.split('/').at(-1));
    } else {
      request.form.append(name, marker === '<' ? await textOf(file) : text);
    }
  }

  let cookieFileText: string | undefined;
  const applyOption = async (option: string, value: string) => {
    if (option === 'request') request.method = value;
    else if (option === 'header') {
      const at = value.indexOf(':');
      if (at > 0) request.headers.set(value.slice(0, at).trim(), value.slice(at + 1).trim());
    } else if (option === 'data' || option === 'data-binary' || option === 'json') {
      if (value.startsWith('@')) {
        const content = decodeInput(await contentOf(value.slice(1)));
        request.data.push(option === 'data' ? content.replace(strippedFromData, '') : content);
      } else request.data.push(value);
      if (option === 'json') request.headers.set('content-type', 'application/json');
    } else if (option === 'data-urlencode') await addUrlEncoded(value);
    else if (option === 'form') await addFormField(value);
    else if (option === 'cookie') {
      if (value.includes('=')) request.headers.set('cookie', value);
      else cookieFileText = await textOf(value).catch(() => ''); // curl ignores a missing cookie file
    } else if (option === 'upload-file')
      throw new CurlError(exitCodes.usage, 'option -T is not supported: -X PUT --data-binary @FILE sends a file');
    else if (option === 'data-raw') request.data.push(value);
    else if (option === 'cookie-jar') request.cookieFile = value;
    else if (option === 'referer') request.headers.set('referer', value);
    else if (option === 'range') request.headers.set('range', `bytes=${value}`);
    else if (option === 'output') line.outputs.push({ output: value, remoteName: false });
    else if (option === 'user') request.headers.set('authorization', `Basic ${btoa(value)}`);
    else if (option === 'write-out') request.write = value;
    else if (option === 'max-time' || option === 'connect-timeout') request.seconds = Number(value);
    else if (option === 'user-agent') request.headers.set('user-agent', value);
    else if (option === 'url') line.urls.push(value);
    else if (option === 'resolve') request.resolve.unshift(parseResolve(value));
    else if (option === 'connect-to') request.connectTo.push(parseConnectTo(value));
    else if (option === 'cacert' || option === 'key') request.tls[option] = value;
    else if (option === 'cert') request.tls.cert = value;
    else if (option === 'insecure') request.tls.insecure = true;
    else if (option === 'dump-header') request.headerFile = value;
    else if (callSwitches.includes(option)) line.switches.add(option);
    else if (option === 'create-dirs') request.createsDirectories = true;
    else if (option === 'silent') request.silent = true;
    else if (option === 'show-error') request.showErrors = true;
    else if (option === 'fail') request.fail = true;
    else if (option === 'head') request.head = true;
    else if (option === 'include') request.include = true;
    else if (option === 'verbose') request.verbose = true;
    else if (option === 'get') request.get = true;
    else if (option === 'location') request.follow = true;
    else if (option === 'remote-name') line.outputs.push({ remoteName: true });
    else ignore(`${option.length > 1 ? '--' : '-'}${option}`, run);
  };
  for (const token of scan(args, curlFlags, { style: 'getopt' })) {
    if (token.type === 'operand') await applyOption('url', token.value);
    else if (token.type === 'flag') await applyOption(token.spec.name, token.value);
    else if (token.type === 'error' && token.spec) await applyOption(token.spec.name, '');
    else if (token.type === 'error') ignore(token.error.flag, run);
  }
  const ambiguity = ambiguousUrl(args, curlFlags, harmless);
  if (ambiguity) throw new CurlError(exitCodes.usage, ambiguity);
  if (cookieFileText !== undefined || request.cookieFile) {
    const { Cookies } = await import('./cookies.ts');
    request.cookies = new Cookies(cookieFileText);
  }
  return line;
}

/** The request for each URL. They share their cookies. */
export function* requestsOf({ shared, urls, outputs, switches }: CommandLine): Generator<Request> {
  for (const [index, pattern] of urls.entries()) {
    const { output, remoteName } = outputs[index] ?? { remoteName: switches.has('remote-name-all') };
    const expanded = switches.has('globoff') ? [{ url: pattern, values: [] }] : expandGlobs(pattern);
    for (const { url, values } of expanded) {
      const file = output?.replace(/#(\d+)/g, (written, number) => values[number - 1] ?? written);
      yield { ...shared, headers: new Headers(shared.headers), url, output: file, remoteName };
    }
  }
}

/** The request that curl sends to one URL with these options. */
export async function readRequest(url: string, options: string[], run: CommandContext): Promise<Request> {
  return { ...(await readCommandLine(options, run)).shared, url };
}
