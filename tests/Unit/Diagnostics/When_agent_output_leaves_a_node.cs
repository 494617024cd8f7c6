using Quorate.Executor.Core.Agents;
using Quorate.Model;

namespace Quorate.Tests.Unit.Diagnostics;

public sealed class When_agent_output_leaves_a_node
{
    private static readonly AgentResult Failed = new() { End = AgentEnd.Exited, ExitCode = 1 };

    [Theory]
    [InlineData("db_passwd", "hunter2", "mysql -phunter2 failed", "mysql -p*** failed")]
    [InlineData("password", "hunter2", "hun\e[1mter2", "***")]
    [InlineData("password", "it's me", @"+ login 'it'\''s me'", "+ login '***'")]
    [InlineData("api_key", "a/b c", "GET /a%2Fb%20c", "GET /***")]
    [InlineData("pin", "12", "bad 12 on port 8123", "bad *** on port 8123")]
    [InlineData("options", "user=a,password=hunter2,ro", "hunter2 rejected", "*** rejected")]
    [InlineData("options", "username=bob%hunter2,ro", "hunter2 rejected", "*** rejected")]
    [InlineData("dsn", "Server=db;Uid=app;Pwd=hunter2;Port=1", "hunter2 rejected", "*** rejected")]
    [InlineData("name", "app", "PWD=/srv", "PWD=/srv")]
    [InlineData("url", "pg://app:hunter2@db/x", "hunter2 rejected", "*** rejected")]
    [InlineData("name", "app", "PGPASSWORD='a b' psql", "PGPASSWORD=*** psql")]
    [InlineData("name", "app", "{\"token\": \"abc\"}", "{\"token\": ***}")]
    [InlineData("name", "app", "password   =  hunter2", "password   =  ***")]
    [InlineData("name", "app", "login --password  hunter2", "login --password  ***")]
    [InlineData("name", "app", "'password' => 'hunter2',", "'password' => ***,")]
    [InlineData("name", "app", @"+ PGPASSWORD='a'\''hunter2' psql", "+ PGPASSWORD=*** psql")]
    [InlineData("name", "app", "{\"token\": \"a\\\"hunter2\"}", "{\"token\": ***}")]
    [InlineData("name", "app", "Authorization: Bearer abc", "Authorization: Bearer ***")]
    [InlineData("name", "app", "amqp://app:p@ss@mq/ refused", "amqp://app:***@mq/ refused")]
    [InlineData("password_file", "/etc/passwd", "/etc/passwd: Permission denied", "/etc/passwd: Permission denied")]
    [InlineData("ping", "gateway", "gateway is down", "gateway is down")]
    public void Only_secrets_are_masked(string name, string value, string printed, string expected)
    {
        AgentOutput output = AgentOutput.Of(Failed with { Output = printed, Errors = printed }, [.. SecretText.Of(name, value)]);

        Assert.Equal([expected, expected], output.Stdout.Concat(output.Stderr));
    }

    [Fact]
    public void Control_characters_are_removed() => Assert.Equal(
        ["red", "a\uFFFD\uFFFD\uFFFD\uFFFDc"],
        AgentOutput.Of(Failed with { Errors = "\e]0;title\a\e[31mred\e[0m\ra\0\u009b\u202e\ec" }, []).Stderr.ToArray());

    [Fact]
    public void Truncation_reveals_no_part_of_a_secret()
    {
        string tail = $"ter2{new string(' ', 4096)}\n{new string('x', AgentOutput.LineLengthMax - 6)}hunter2 and more\nlast";

        AgentOutput output = AgentOutput.Of(
            Failed with { Output = "hun", OutputTail = "ter2", Errors = "hun", ErrorsTail = tail, DroppedBytes = 9000 }, ["hunter2"]);

        Assert.Equal(["***", "***...", "last"], output.Stdout.Concat(output.Stderr).Select(line => line.TrimStart('x')));
        Assert.True(output.IsTruncated);
    }

    [Theory]
    [InlineData("client_secret=abc", "secret", "client_***=***")]
    [InlineData("password=two words left", "two words", "password=*** left")]
    public void Overlapping_secrets_and_labels_are_all_masked(string text, string secret, string expected) =>
        Assert.Equal(expected, Quorate.Model.SecretText.Mask(text, [secret]));
}
