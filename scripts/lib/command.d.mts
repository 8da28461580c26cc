export function buildCommand(outDir?: string, options?: { headless?: boolean }): Promise<void>;
