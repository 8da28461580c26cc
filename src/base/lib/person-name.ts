/** Equal for two spellings of a name that differ only in case, spacing or Unicode form. */
export const nameKey = (name: string): string => name.normalize().toLowerCase().replace(/\s+/g, ' ').trim();
