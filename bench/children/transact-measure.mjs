// Measures a function that commits one row. The arguments after the remote: transactions to warm up, and to measure.
function ownCpuUs() {
  const { user, system } = process.cpuUsage();
  return user + system;
}

export async function measure(write, cpuUs = ownCpuUs) {
  const [warmUp, count] = process.argv.slice(3, 5).map(Number);
  for (let index = 0; index < warmUp; index++) await write(index);
  const startMs = performance.now();
  const beforeUs = cpuUs();
  for (let index = warmUp; index < warmUp + count; index++) await write(index);
  const perSecond = (count * 1000) / (performance.now() - startMs);
  console.log(JSON.stringify({ perSecond, cpuUs: (cpuUs() - beforeUs) / count }));
}
