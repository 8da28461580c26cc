// Recognizes connection errors printed by wget, curl, nc, ping and similar clients. It must stay small: the terminal
// runs it on every line.

export interface ClientError {
  /** What failed: a DNS lookup, one nslookup attempt, a connection (refused, reset or timed out), or a ping. */
  of: 'name' | 'nxdomain' | 'refusal' | 'reset' | 'silence' | 'ping';
  /** Set if the line includes it. */
  host?: string | undefined;
  port?: number | undefined;
}

const patterns: readonly { of: ClientError['of']; pattern: RegExp }[] = [
  { of: 'name', pattern: /^\w+: bad address '(?<host>[\w.-]+)/ },
  { of: 'name', pattern: /^curl: \(6\) Could not resolve host: (?<host>[\w.-]+)/ },
  {
    of: 'name',
    pattern: /^ping: (?<host>[\w.-]+): (?:Temporary failure in name resolution|Name or service not known)/,
  },
  { of: 'name', pattern: /^nc: getaddrinfo for host "(?<host>[\w.-]+)"/ },
  // nslookup prints NXDOMAIN for each search domain it tries, even if a later one resolves.
  { of: 'nxdomain', pattern: /^\*\* server can't find (?<host>[\w.-]+): NXDOMAIN/ },
  { of: 'name', pattern: /^\*\* server can't find (?<host>[\w-]+(?:\.[\w-]+)+)\.?: SERVFAIL/ },
  { of: 'name', pattern: /^Host (?<host>[\w.-]+) not found/ },
  { of: 'name', pattern: /^(?:curl: \(28\) Resolving timed out|;; .*no servers could be reached)/ },
  { of: 'name', pattern: /^nslookup: can't resolve '(?<host>[\w.-]+)/ },
  { of: 'refusal', pattern: /^\w+: can't connect to remote host \((?<host>[\d.]+)\)/ },
  { of: 'refusal', pattern: /^curl: \(7\) Failed to connect to (?<host>[\w.-]+) port (?<port>\d+)/ },
  { of: 'refusal', pattern: /^nc: \S+ \((?<host>[\d.]+):(?<port>\d+)\): (?:Connection refused|No route to host)/ },
  { of: 'refusal', pattern: /^nc: connect to (?<host>[\w.-]+) (?:\S+ )?port (?<port>\d+) \(tcp\) failed/ },
  { of: 'silence', pattern: /^curl: \(28\) Failed to connect to (?<host>[\w.-]+) port (?<port>\d+)/ },
  { of: 'silence', pattern: /^nc: \S+ \((?<host>[\d.]+):(?<port>\d+)\): Connection timed out/ },
  { of: 'silence', pattern: /^nc: connect to (?<host>[\w.-]+) (?:\S+ )?port (?<port>\d+) \(tcp\) timed out/ },
  { of: 'silence', pattern: /^(?:wget: download timed out|curl: \(28\) (?:Connection|Operation) timed out)/ },
  { of: 'reset', pattern: /^(?:curl: \(56\) Recv failure|wget: error getting response)/ },
  { of: 'ping', pattern: /^\d+ packets transmitted, 0 (?:packets )?received/ },
];

export function parseClientError(line: string): ClientError | undefined {
  for (const { of, pattern } of patterns) {
    const found = pattern.exec(line);
    if (found) return { of, host: found.groups?.['host'], port: Number(found.groups?.['port']) || undefined };
  }
  return undefined;
}
