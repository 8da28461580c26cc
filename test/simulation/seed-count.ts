/** A simulation's usual number of seeds, multiplied by DRYDOCK_SEEDS. */
export function seedCount(usual: number): number {
  const text = process.env['DRYDOCK_SEEDS'] || '1';
  const factor = Number(text);
  if (!Number.isFinite(factor) || factor < 0)
    throw new Error(`DRYDOCK_SEEDS must be a factor such as 0.1 or 10, not "${text}"`);
  return Math.max(1, Math.round(usual * factor));
}
