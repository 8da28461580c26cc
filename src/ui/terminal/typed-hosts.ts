// Finds the hosts that the user has named in a command line. Contacting them is the user's own action in any sandbox,
// unlike a URL in a file, or in a line that a lesson has typed.

const urlHost = /\b(?:https?|oci):\/\/(?<host>[^\s/?#'"`;|&)]+)/gi;
/** A lone curl or wget, whose URL needs no scheme. Elsewhere, a name such as setup.sh is a file. */
const loneDownload = /^(?:curl|wget)\s(?<words>[^|;&<>$`]*)$/;
/** Where the page downloads a repository on GitHub from. */
const githubHosts = ['api.github.com', 'raw.githubusercontent.com'];

function hostsIn(text: string): string[] {
  const inUrls = [...text.matchAll(urlHost)].map(({ groups }) => groups?.['host'] ?? '');
  const bare = loneDownload.exec(text)?.groups?.['words']?.split(/[\s'"]+/) ?? [];
  const urls = [...inUrls, ...bare].map((host) => `https://${host}`).filter((url) => URL.canParse(url));
  const hosts = urls.map((url) => new URL(url).host);
  return hosts.includes('github.com') ? [...hosts, ...githubHosts] : hosts;
}

const linesOf = (text: string) => text.split(/[\r\n]/).map((line) => line.trim());

export class TypedHosts {
  /** The lines with a host that the user has entered in this terminal. */
  readonly #lines = new Set<string>();

  /** Notes keys from the keyboard or clipboard. `line` is the text at the prompt, which Enter makes the user's own. */
  note(line: string, keys: string): void {
    if (!keys.includes('\r')) return;
    const text = line + keys.replace('\x1b[200~', '').replace('\x1b[201~', '');
    for (const each of linesOf(text)) if (hostsIn(each).length > 0) this.#lines.add(each);
  }

  /** The hosts in those lines of a command that the user has entered. */
  in(command: string): string[] {
    return linesOf(command)
      .filter((line) => this.#lines.has(line))
      .flatMap(hostsIn);
  }
}
