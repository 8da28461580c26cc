// Matches the real program's errors with the warnings that we print when we accept the same input.

/** An error that names no key, and what our warning must contain instead. */
const causes: [error: RegExp, warning: string][] = [
  [/non-string key/, 'non-string key'],
  // A colon without a key.
  [/did not find expected key/, ': null. Docker Compose refuses'],
  [/additional properties .*\\u00a0/, 'no-break space'],
  [/invalid ip address/i, 'invalid IP address'],
  [/project name must not be empty/, 'must not be empty'],
  [/top-level object must be a mapping/, 'top-level object must be a mapping'],
  [/version must be a string/, 'version must be a string'],
  [/name must be a string/, 'name must be a string'],
  [/container name/, 'container_name'],
  [/already mounted/, 'already mounted'],
  [/depends on undefined service/, 'has the disabled service'],
  [/cannot override/, 'cannot override'],
  [/one of file\|environment/, 'must have a file'],
  [/unexpected character "\uFFFD"|unexpected character "ÿ"/, 'Save it as UTF-8'],
  [/^env file|^failed to read/m, 'an env file of another service'],
  [/Invalid template|invalid interpolation format/, 'inside the braces of a variable'],
  [/Invalid template/, 'invalid interpolation format'],
];

/** Such as services.web.ports, services[web].ports or volumes.data, and a key that is not allowed there. */
const keyPath = /(?<![\w/])(?:services|volumes|networks|secrets)(?:\[[^\]]+\]|\.[\w-]+)(?:\.[\w-]+)*/;
const extraKey = /(?<parent>\S*) +additional properties '(?<key>[^']+)'/;

/** An item has another index after a merge than in its file. */
export const withoutIndexes = (text: string): string => text.replace(/\.\d+(?=[. :]|$)/gm, '');

function keyOf(error: string): string | undefined {
  const extra = extraKey.exec(error)?.groups;
  if (extra) return extra['parent']?.endsWith(':') ? extra['key'] : `${extra['parent']}.${extra['key']}`;
  return keyPath.exec(error)?.[0].replace('[', '.').replace(']', '');
}

export function namesCauseOf(realOutput: string, ourOutput: string): boolean {
  const error = realOutput.replace(/^time=.*\n/gm, '');
  const warnings = withoutIndexes(ourOutput)
    .split('\n')
    .filter((line) => line.includes('Docker Compose'));
  const key = withoutIndexes(keyOf(error) ?? '');
  const expected = causes.filter(([pattern]) => pattern.test(error)).map(([, warning]) => warning);
  if (key) expected.push(`: ${key}`);
  return expected.some((text) => warnings.some((line) => line.includes(text)));
}
