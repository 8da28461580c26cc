// Evaluates CEL device selectors over device.driver, device.attributes["domain"].name and
// device.capacity["domain"].name. Upstream: k8s.io/dynamic-resource-allocation/cel.

import type { Result } from '../../../../../base/lib/result.ts';
import { compileSelector, deviceEnvironment } from '../../../../api/cel/devices.ts';
import type { Compiled } from '../../../../api/cel/index.ts';
import { EntryMap, MapValue, type Value } from '../../../../api/cel/values.ts';
import type { DeviceAttribute, DeviceSelector } from '../../../../api/generated/types.ts';
import type { Candidate } from './pools.ts';

/** Calls CEL's quantity() or semver(). */
function construct(name: 'quantity' | 'semver', text: string): Value {
  const [overload] = deviceEnvironment.functions.get(name) ?? [];
  return (overload as unknown as { run(text: string): Value }).run(text);
}

function attributeValue({ bool, int, string, version }: DeviceAttribute): Value {
  if (int !== undefined) return BigInt(int);
  return bool ?? string ?? construct('semver', version ?? '');
}

const nothing = new EntryMap([]);

/** Values by domain, then by name. An unknown domain is an empty map. */
class Domains extends MapValue {
  readonly #known: EntryMap;

  constructor(driver: string, entries: readonly (readonly [name: string, value: Value])[]) {
    super();
    const domains = new Map<string, [Value, Value][]>();
    for (const [name, value] of entries) {
      const slash = name.indexOf('/');
      const domain = slash < 0 ? driver : name.slice(0, slash);
      domains.set(domain, [...(domains.get(domain) ?? []), [name.slice(slash + 1), value]]);
    }
    this.#known = new EntryMap([...domains].map(([domain, members]) => [domain, new EntryMap(members)]));
  }
  get(domain: Value): Value {
    return this.#known.get(domain) ?? nothing;
  }
  override has(domain: Value): boolean {
    return this.#known.has(domain);
  }
  keys(): Value[] {
    return this.#known.keys();
  }
  get size(): number {
    return this.#known.size;
  }
}

const deviceValues = new WeakMap<object, Value>();

function deviceValue({ device, slice }: Candidate): Value {
  const known = deviceValues.get(device);
  if (known) return known;
  const { driver } = slice.spec;
  const { attributes = {}, capacity = {}, allowMultipleAllocations = false } = device;
  const attributeEntries = Object.entries(attributes).map(([name, each]) => [name, attributeValue(each)] as const);
  const capacityEntries = Object.entries(capacity).map(
    ([name, each]) => [name, construct('quantity', each.value)] as const,
  );
  const value = new EntryMap([
    ['driver', driver],
    ['attributes', new Domains(driver, attributeEntries)],
    ['capacity', new Domains(driver, capacityEntries)],
    ['allowMultipleAllocations', allowMultipleAllocations],
  ]);
  deviceValues.set(device, value);
  return value;
}

/** Caches recently compiled expressions and compile errors. */
const compiled = new Map<string, Result<Compiled>>();
const maxCompiled = 100;

function compiledSelector(expression: string): Result<Compiled> {
  const selector = compiled.get(expression) ?? compileSelector(expression, { stored: true });
  compiled.set(expression, selector);
  if (compiled.size > maxCompiled) compiled.delete(compiled.keys().next().value as string);
  return selector;
}

/** Whether the device matches all selectors. Throws CEL errors prefixed with `subject`, such as "class gpu". */
export function selects(
  selectors: readonly DeviceSelector[] | undefined,
  subject: string,
  candidate: Candidate,
): boolean {
  return (selectors ?? []).every(({ cel }, i) => {
    const selector = compiledSelector(cel?.expression ?? '');
    if (!selector.ok) throw new Error(`${subject}: selector #${i}: CEL compile error: ${selector.error}`);
    const { value, error } = selector.value.run(() => deviceValue(candidate), Number.POSITIVE_INFINITY);
    if (error)
      throw new Error(`${subject}: selector #${i} on device ${candidate.id}: CEL runtime error: ${error.message}`);
    return value === true;
  });
}
