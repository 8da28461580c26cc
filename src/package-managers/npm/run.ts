// The shortcut for `npm start`, `npm test` and `npm run NAME`: shell code that runs the script without starting npm.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { assume, assumeNone, type Invocation } from './invocation.ts';

export function runScript({ args, directory, manifest }: Invocation): string {
  const isRun = args[0]?.startsWith('run');
  const [event = '', ...extra] = args.slice(isRun ? 1 : 0);
  const { name, version, scripts = {}, engines = {} } = manifest;
  const script = scripts[event];
  assume(typeof script === 'string' && script && extra.length === 0, 'a script and no other argument');
  assume(!/npm_(config|execpath)/.test(script), "a script that does not use npm's configuration");
  assumeNone(scripts, `pre${event} post${event}`);
  assumeNone(manifest, 'config bin');

  const ancestors = ancestorsOf(directory);
  const variables = {
    INIT_CWD: directory,
    NODE: '/usr/bin/node',
    npm_node_execpath: '/usr/bin/node',
    npm_command: isRun ? 'run-script' : event,
    npm_lifecycle_event: event,
    npm_lifecycle_script: script,
    npm_package_json: `${ancestors[0]}/package.json`,
    npm_package_name: name,
    npm_package_version: version,
    ...Object.fromEntries(Object.entries(engines).map(([key, range]) => [`npm_package_engines_${key}`, range])),
  };

  const assignments: string[] = [];
  for (const [key, value] of Object.entries(variables)) {
    if (value === undefined) continue;
    assume(/^\w+$/.test(key) && typeof value === 'string', 'plain names and text values');
    assignments.push(`export ${key}=${shellQuote(value)}`);
  }

  const searchPath = ancestors.map((each) => `${each}/node_modules/.bin`).join(':');
  const title = name && version ? `${name}@${version} ${event}` : event;
  const echoedScript = script.trim().replaceAll('\n', '\n> ');
  const banner = `\n> ${title}\n> ${echoedScript}\n\n`;
  return [
    ...assignments,
    `export PATH=${shellQuote(searchPath)}:"$PATH"`,
    `printf %s ${shellQuote(banner)}`,
    `supervise /bin/sh -c ${shellQuote(script)}`,
  ].join('\n');
}

/** "/a/b" gives "/a/b", "/a" and "". */
function ancestorsOf(directory: string): string[] {
  const segments = directory.replace(/\/$/, '').split('/');
  return segments.map((_, levelsUp) => segments.slice(0, segments.length - levelsUp).join('/'));
}
