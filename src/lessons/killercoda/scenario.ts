// The parts of a Killercoda or Katacoda scenario that other lessons do not have. See docs/teaching/killercoda.md.

export interface Script {
  /** Its path in the scenario's folder. */
  name: string;
  text: string;
}

interface StepScripts {
  background?: Script | undefined;
  foreground?: Script | undefined;
  verify?: Script | undefined;
}

export interface Asset {
  node: string;
  /** Absolute, on the node. */
  path: string;
  /** Base64 if `binary`. */
  text: string;
  binary: boolean;
  chmod: string;
}

export interface KillercodaScenario {
  /** One for each step of the lesson. */
  steps: StepScripts[];
  assets: Asset[];
  /** Features that it uses and that have no effect here. */
  notes: string[];
}

/** Where scripts and terminals run. */
export const loginNode = 'controlplane';
export const workerNode = 'node01';

/** In seconds. */
export const timeLimits = { background: 600, foreground: 600, verify: 180 };

/** Starts the Base64 form of a binary file among imported texts. */
export const binaryMark = '\0';

export const verifyTask = (step: number): string => `verify-${step + 1}`;

export function scriptsOf({ steps }: KillercodaScenario): Script[] {
  const scripts = steps.flatMap(({ background, foreground, verify }) => [background, foreground, verify]);
  const byName = new Map<string, Script>();
  for (const script of scripts) if (script) byName.set(script.name, script);
  return [...byName.values()];
}
