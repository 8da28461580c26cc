export const root: string;
export function bin(name: string): string;
export function run(command: string, args: string[]): Promise<number>;
export function must(command: string, args: string[], options?: { cwd?: string }): Promise<void>;
export const npm: [program: string, ...args: string[]];
export function npmInstall(cwd: string, ...args: string[]): Promise<void>;
