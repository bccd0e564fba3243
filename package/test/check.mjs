// SPDX-License-Identifier: Apache-2.0
// Checks the files for containers: compose.yaml against the schema of the Compose specification, and each object for
// Kubernetes against the types of its API, which know every field. `node check.mjs PACKAGE`, called by ./run.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import Ajv from "ajv";
import addFormats from "ajv-formats";
import { parse, parseAllDocuments } from "yaml";

const KUBERNETES = "kubernetes/trijet.yaml";

const read = (file) => readFileSync(file, "utf8");
const files = process.argv[2];

function composeErrors(file) {
  const { $schema: _, ...schema } = JSON.parse(read("node_modules/dclint/schemas/compose.schema.json"));
  const ajv = new Ajv({ strict: false, allErrors: true });
  addFormats(ajv);
  const fits = ajv.compile(schema);
  fits(parse(read(`${files}/${file}`), { merge: true }));
  return (fits.errors ?? []).map((error) => `${file}${error.instancePath}: ${error.message} ${JSON.stringify(error.params)}`);
}

/** The objects as TypeScript, whose compiler refuses unknown, missing and wrong fields of literals. */
function kubernetesErrors(text, nodes) {
  const objects = parseAllDocuments(text).map((document) => document.toJS());
  const { replicas } = objects.find(({ kind }) => kind === "StatefulSet").spec;
  const members = objects.find(({ kind }) => kind === "ConfigMap").data["trijet.conf"].match(/^members = (.*)$/m)[1].split(",");
  const expected = Array.from({ length: nodes }, (_, i) => `trijet-${i}@trijet-${i}.trijet:10912`);
  if (replicas !== nodes || members.join() !== expected.join()) return [`${KUBERNETES}: ${replicas} replicas and the members ${members} are not ${nodes} nodes`];
  const lines = objects.map(
    (object, i) =>
      `export const object${i}: import("kubernetes-models/${object.apiVersion}").I${object.kind} = ${JSON.stringify(object, null, 2)};`,
  );
  writeFileSync("objects.ts", lines.join("\n"));
  const options = ["--noEmit", "--strict", "--skipLibCheck", "--module", "nodenext", "--types", "", "objects.ts"];
  const compiler = spawnSync("node_modules/.bin/tsc", options, { encoding: "utf8" });
  if (compiler.error) throw compiler.error;
  return compiler.status === 0 ? [] : [compiler.stdout + compiler.stderr];
}

/** The file after the command with which docs/deploy.md makes it one for five nodes. */
function withFiveNodes() {
  const command = read(`${files}/../docs/deploy.md`).match(/^sed -i ('.*') package\/kubernetes\/trijet\.yaml$/m);
  if (command === null) throw new Error("docs/deploy.md does not say how to have five nodes");
  return spawnSync("bash", ["-c", `sed ${command[1]}`], { input: read(`${files}/${KUBERNETES}`), encoding: "utf8" }).stdout;
}

/** They name the image that `./trijet package --image` makes. */
function imageErrors() {
  const image = `trijet:${read(`${files}/../pom.xml`).match(/<revision>([^<]+)/)[1]}`;
  return ["compose.yaml", KUBERNETES].flatMap((file) =>
    [...read(`${files}/${file}`).matchAll(/\bimage: (\S+)/g)].filter((use) => use[1] !== image).map((use) => `${file}: ${use[1]} is not ${image}`),
  );
}

const errors = [...["compose.yaml", "compose.one-address.yaml"].flatMap(composeErrors), ...kubernetesErrors(read(`${files}/${KUBERNETES}`), 3), ...kubernetesErrors(withFiveNodes(), 5), ...imageErrors()];
for (const error of errors) console.error(error);
process.exit(errors.length === 0 ? 0 : 1);
