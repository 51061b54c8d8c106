// Measures a function that commits one row. Each argument after the remote is one phase: COUNT:IN_FLIGHT.
export async function measure(write) {
  const phases = [];
  let next = 0;
  for (const phase of process.argv.slice(3)) {
    const [count, inFlight] = phase.split(":").map(Number);
    const end = next + count;
    const writer = async () => {
      while (next < end) await write(next++);
    };
    const startMs = performance.now();
    const before = process.cpuUsage();
    await Promise.all(Array.from({ length: inFlight }, writer));
    const { user, system } = process.cpuUsage(before);
    phases.push({ perSecond: (count * 1000) / (performance.now() - startMs), cpuUs: (user + system) / count });
  }
  console.log(JSON.stringify(phases));
}
