/** What a twin leaves behind is cleared even when the process ends at once, with one listener for all twins. */

const cleaners = new Set<() => void>();

/** Calls this as the process ends. Must be synchronous. Gives what takes it back. */
export function atExit(clean: () => void): () => void {
  if (cleaners.size === 0) process.on("exit", cleanAll);
  cleaners.add(clean);
  return () => {
    cleaners.delete(clean);
    if (cleaners.size === 0) process.off("exit", cleanAll);
  };
}

function cleanAll(): void {
  for (const clean of cleaners) clean();
}
