// The request log of -v=6 and above. Upstream: client-go's debugging round tripper.

import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { statusText } from '../../../base/lib/http/status-text.ts';
import { klog } from '../../../kubernetes/api/util/klog.ts';
import type { KubectlIo } from '../io.ts';

/** The verbosity at which each detail starts to be logged. */
const levels = { url: 6, requestHeaders: 7, bodies: 8, responseHeaders: 8, curl: 9 };

const streamingPath =
  /[?&]watch=|\/v\w+\/watch\/|\/(pods|services|nodes)\/[^/]+\/(log|exec|attach|portforward|proxy)\b/;

type Fields = Record<string, string | number>;

/** How many characters of a body are logged, by verbosity. Higher levels log all of it. */
const bodyLimits: Record<number, number> = { 8: 1024, 9: 10_240 };

function formatValue(value: string | number): string {
  if (typeof value === 'number' || !value.includes('\n')) return JSON.stringify(value);
  return `<\n\t${value.replace(/\n$/, '').replaceAll('\n', '\n\t')}\n >`;
}

const headerLines = (headers: Iterable<[string, string]>): string[] =>
  [...headers]
    .map(([key, value]) => {
      const name = key.replace(/\b[a-z]/g, (letter) => letter.toUpperCase());
      return `${name}: ${name === 'Authorization' ? `${value.split(' ')[0]} <masked>` : value}`;
    })
    .sort();

export function loggingTransport(io: KubectlIo, server: string, verbosity: number): Pick<KubectlIo, 'fetch'> {
  const now = () => io.clock.timerNow?.() ?? monotonic(io.clock);
  const log = (source: string, message: string, fields: Fields) => {
    const pairs = Object.entries(fields).map(([key, value]) => `${key}=${formatValue(value)}`);
    io.stderr(klog(io.clock, 'I', source, `"${message}" ${pairs.join(' ')}\n`));
  };
  const logBody = (message: string, text: string) => {
    const excess = text.length - (bodyLimits[verbosity] ?? text.length);
    log('helper.go:113', message, {
      body: excess > 0 ? `${text.slice(0, -excess)} [truncated ${excess} chars]` : text,
    });
  };
  return {
    async fetch(path, init = {}) {
      const target = { verb: init.method ?? 'GET', url: server + path };
      const headers = headerLines(Object.entries(init.headers ?? {}));
      if (verbosity >= levels.bodies && !(init.body instanceof ReadableStream))
        logBody('Request Body', await new Response(init.body).text());
      const options = headers.map((line) => `-H ${JSON.stringify(line)}`).join(' ');
      const curlCommand = `curl -v -X${target.verb}  ${options} '${target.url}'\n`;
      if (verbosity >= levels.requestHeaders)
        log(
          'round_trippers.go:527',
          'Request',
          verbosity >= levels.curl ? { curlCommand } : { ...target, headers: `${headers.join('\n')}\n` },
        );
      const start = now();
      let response: Response | undefined;
      try {
        response = await io.fetch(path, init);
      } finally {
        log('round_trippers.go:632', 'Response', {
          ...((verbosity === levels.url || verbosity >= levels.curl) && target),
          status: response ? `${response.status} ${statusText(response.status)}` : '',
          ...(verbosity >= levels.responseHeaders && {
            headers: headerLines(response?.headers ?? [])
              .map((line) => `${line}\n`)
              .join(''),
          }),
          milliseconds: Math.round(now() - start),
        });
      }
      // Reading a stream here would withhold it from the command until it ends.
      const isStream = response.ok && streamingPath.test(path);
      if (verbosity >= levels.bodies && !isStream) logBody('Response Body', await response.clone().text());
      return response;
    },
  };
}
