using Quorate.Contracts;

namespace Quorate.Model;

/// <summary>The words above the reasons of a result, in <c>quorate</c> and the dashboard.</summary>
internal static class ResultHeadline
{
    /// <summary>The code -7 also stands for a lack of room or a rule on attributes, which rgmanager's text would misname.</summary>
    public static string Of(ResultCode code) => code == ResultCode.Depend ? "Service cannot be placed" : ResultCodeText.Of(code);
}
