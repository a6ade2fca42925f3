/** No message of the CLI repeats a database password. Every URL here is invalid, or names the test's own server. */
import { expect, it } from "vitest"
import { serverOfTests } from "../../durable/postgres.ts"
import { run, runHere } from "./project.ts"

const server = serverOfTests()

const host = () => new URL(server().url).host

const urlWith = (password: string) => `postgres://nobody:${password}@${host()}/postgres`

const sluice = async (...args: ReadonlyArray<string>) => {
  const ended = await runHere(import.meta.dirname, args)
  expect(ended.stdout + ended.stderr, args.join(" ")).not.toMatch(/alpha|omega/i)
  expect(ended.code, args.join(" ")).not.toBe(0)
  return ended
}

const spellings = () => [
  ...["", "/", "//", "#", "?", "@", ":", "%", "%2F", " ", '"', "\\", "\n", "=", "ü"].map((mark) =>
    urlWith(`Alpha${mark}Omega`)
  ),
  `"${urlWith("AlphaOmega")}"`,
  `SLUICE_URL=${urlWith("AlphaOmega")}`,
  urlWith(`x@${host()}/AlphaOmega`),
  ...[
    "?password=Alpha&Omega/",
    "?pass%77ord=Alpha",
    "?sslpassword=Alpha",
    "&password=Alpha#Omega",
    "?sslmode=require?password=Alpha&x=1"
  ].map((rest) => `postgresql://nobody@${host()}/postgres${rest}`),
  "user=nobody password=Alpha dbname=shop",
  "user = nobody password = 'Alpha \\' Omega'",
  "Username=nobody;Password=Alpha;Database=shop"
]

it.each([
  ...["list", "show o", "signal o Go", "cancel o", "retry o", "purge o", "fork o --from 0", "upgrade", "serve"].flatMap(
    (command) => [`runs ${command} --url $`, `runs ${command} --db=$`]
  ),
  ...[
    "$",
    "runs $",
    "runs upgrade $",
    "runs list --uri $",
    "runs list --uri=$",
    "runs list --url_$",
    "runs move --db $"
  ],
  ...["limit", "status", "json"].map((flag) => `runs list --db none --${flag}=$`),
  ...["runs purge --db none --keep $", "runs signal o Go $ --db none", "check $", "diagram $", "publish $"]
])("`sluice %s` hides a password in every spelling", async (line) => {
  for (const text of spellings())
    await sluice(...line.split(" ").map((word) => word.replace("_", " ").replace("$", text)))
})

it("a URL whose scheme is missing or wrong hides its password too", async () => {
  for (const scheme of ["", "//", "jdbc:postgresql://", "postgresql+asyncpg://", "mysql://"])
    for (const flag of ["--url", "--db"])
      await sluice("runs", "list", flag, urlWith("Alpha").replace("postgres://", scheme))
})

it("a password that is an argument of its own, or that the shell has split, is hidden", async () => {
  for (const rest of [
    "--password Alpha",
    "-W Alpha",
    "--url password='Alpha Omega'",
    "--url user=a password = Alpha",
    `--url ${urlWith("Alpha Omega")}`
  ])
    await sluice("runs", "list", ...rest.split(" "))
})

it("the message names the mistake, and the exit code says whether the command line was rejected", async () => {
  for (const [flag, text, code, mistake] of [
    ["--url", urlWith("Alpha/Omega"), 2, "%2F"],
    ["--url", urlWith("Alpha#Omega"), 2, "%23"],
    ["--url", `'${urlWith("Alpha")}'`, 2, "quotes"],
    ["--url", urlWith(`x@${host()}/Alpha`), 1, "%2F"],
    ["--db", urlWith("Alpha"), 1, "--url"],
    // A password that is an ordinary word leaves no gap in the message.
    ["--url", urlWith("exist"), 1, '"nobody" does not exist']
  ] as const)
    expect(await sluice("runs", "list", flag, text)).toMatchObject({ code, stderr: expect.stringContaining(mistake) })
})

it("a real process hides a password in SLUICE_URL, and in an unexpected error", async () => {
  const main = ["--import", "../../support/register.mjs", "../../../src/operate/cli/main.ts", "runs"]
  for (const [args, expected] of [
    [["move", "--db", "."], "unencoded /"],
    [["list", "--db", urlWith("Alpha".repeat(1000))], "ENAMETOOLONG"]
  ] as const) {
    const { stderr, stdout } = await run(import.meta.dirname, process.execPath, [...main, ...args], {
      SLUICE_URL: urlWith("x/Alpha")
    })
    expect(stdout + stderr).toContain(expected)
    expect(stdout + stderr).not.toContain("Alpha")
  }
})
