// A mock of Alertmanager. It prints the name and summary of each firing alert that it receives.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";

createServer(async (request, response) => {
  // A power cut can interrupt a request.
  const alerts = await json(request).catch(() => []);
  for (const { labels, annotations, endsAt } of alerts)
    if (Date.parse(endsAt) > Date.now()) console.log(`${labels.alertname}: ${annotations.summary}`);
  response.end();
}).listen(9093);
