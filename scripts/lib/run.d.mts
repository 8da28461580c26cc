export const root: string;
export function bin(name: string): string;
export function run(command: string, args: string[]): Promise<number>;
export function runKept(
  command: string,
  args: string[],
  options?: { title?: string; env?: Record<string, string> },
): Promise<{ code: number; text: string }>;
export function must(command: string, args: string[], options?: { cwd?: string }): Promise<void>;
