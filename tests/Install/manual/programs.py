"""The manual's examples for programs: HTTP, AMQP and .NET."""

import json
import os
import tempfile
from pathlib import Path

import examples
from installation import SETUP_SECONDS_MAX
from layout import SHARED, SHARED_MOUNT
from manual.reader import Reader
from shell import ROOT, check, run
from story import Stage

AMQP = '--url "$AMQP_URL" --cacert /etc/quorate/trust/ca.pem --queue operator.answers'
PROJECT = """<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>
    <InvariantGlobalization>true</InvariantGlobalization><NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup><FrameworkReference Include="Microsoft.AspNetCore.App" /></ItemGroup>
</Project>"""
# The packages of this build must not get into the user's cache, where they would hide those of the next.
SETTINGS = """<configuration>
  <config><add key="globalPackagesFolder" value="packages" /></config>
  <fallbackPackageFolders><add key="user" value="%s" /></fallbackPackageFolders>
</configuration>"""
PROGRAM = """
using MassTransit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Client.MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
%(imports)s

(string token, string password, string text) = (args[0], args[1], args[2]);
{
    HostApplicationBuilder builder = Host.CreateApplicationBuilder();
    IServiceCollection services = builder.Services;
    { %(connect)s }
    using IHost host = builder.Build();
    await host.StartAsync();
    {
        IBus bus = host.Services.GetRequiredService<IBus>();
        %(command)s
        %(query)s
        Console.WriteLine($"bus: {answer.Result} on {web.Owner}");
    }

    await host.StopAsync();
}
{
    %(create)s
    await bus.RelocateAsync("web", "gamma");
    %(use)s
    Console.WriteLine($"typed: on {moved.Owner}");
}

class TransitionLog : IConsumer<ServiceTransitioned>
{
    public Task Consume(ConsumeContext<ServiceTransitioned> context) => Console.Out.WriteLineAsync($"event: {context.Message.To}");
}
"""


def play(stage: Stage) -> None:
    reader = Reader(stage.bed)
    alpha = reader.alpha
    alpha.run("quorate service add web autostart=0; quorate enable web --node alpha")
    token, url = alpha.machine.run(examples.CREDENTIALS.text()).splitlines()[:2]
    variables = f"QUORATE_TOKEN={token} AMQP_URL={url}"
    response = json.loads(alpha.machine.run(f"{variables}\n{examples.HTTP_COMMAND.text()}"))
    check("HTTP moves the service", (response["code"], response["owner"]) == (0, "beta"), response)
    alpha.machine.run(f"{variables}\namqp-declare-queue {AMQP} --durable\n{examples.AMQP_COMMAND.text()}")
    response = json.loads(alpha.machine.run(f"{variables}\namqp-consume {AMQP} --count 1 cat"))
    shown = json.loads(examples.AMQP_RESPONSE.text()) | {"operation": response["operation"]}
    check("the response has the fields that the manual shows", shown.items() <= response.items(), response)

    _build_program()
    reader.type(examples.BUS_CREDENTIALS)
    password = url.partition("@")[0].rpartition(":")[2]
    output = alpha.run(f"""{SHARED_MOUNT}/program/program {token} {password} \
        "$(quorate config show | sed 's/autostart="0"/autostart="1"/')" """)
    check("the program works", all(text in output for text in ("bus: Success on beta", "event: ", "typed: on beta")), output)
    alpha.check("it has applied the configuration", """quorate config show | grep 'autostart="1"'""")
    reader.remove("web")


def _build_program() -> None:
    imports, _, create = examples.CREATE_CLIENTS.text().partition("\n\n")
    source = PROGRAM % {
        "imports": imports, "create": create, "use": examples.USE_CLIENT.text(), "connect": examples.CONNECT.text(),
        "command": examples.BUS_COMMAND.text(), "query": examples.BUS_QUERY.text(),
    }
    with tempfile.TemporaryDirectory() as name:
        project = Path(name) / "program"
        project.mkdir()
        (project / "Program.cs").write_text(source)
        (project / "program.csproj").write_text(PROJECT)
        (project / "nuget.config").write_text(SETTINGS % os.environ.get("NUGET_PACKAGES", Path.home() / ".nuget/packages"))
        add = examples.ADD_PACKAGE.text({
            "scripts/pack ~/quorate-packages": f"(cd {ROOT}; scripts/pack {name}/feed)",
            "source ~/quorate-packages": f"source {name}/feed --configfile nuget.config"})
        run("nice", "env", f"--chdir={project}", "bash", "-ec", f"""{add}dotnet add package Quorate.Client.Bus
            dotnet publish --self-contained --use-current-runtime --disable-build-servers --output {SHARED}/program""",
            seconds=SETUP_SECONDS_MAX)
