using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>Makes a method call a patch while its mistake is made, as <see cref="PatchAttribute"/> describes.</summary>
internal sealed class MethodPatcher(MethodDefinition method, MethodDefinition isMade)
{
    private const string FieldPrefix = "___";

    private readonly ILProcessor _code = method.Body.GetILProcessor();
    private readonly VariableDefinition? _result = ReturnsValue(method) ? new(method.ReturnType) : null;

    public void Add(MethodDefinition patch, bool isPrefix)
    {
        method.Body.SimplifyMacros();
        method.Body.InitLocals = true;
        var (first, exit, end) = (method.Body.Instructions[0], Nop(), Nop());
        RedirectReturns(exit);
        _code.Append(exit);
        _code.Append(end);
        if (_result is not null)
        {
            method.Body.Variables.Add(_result);
            _code.Emit(OpCodes.Ldloc, _result);
        }

        _code.Emit(OpCodes.Ret);
        var next = isPrefix ? first : end;
        foreach (var instruction in Call(patch, next, exit))
            _code.InsertBefore(next, instruction);
    }

    private static bool ReturnsValue(MethodDefinition method) => method.ReturnType.MetadataType != MetadataType.Void;

    private static Instruction Nop() => Instruction.Create(OpCodes.Nop);

    private void RedirectReturns(Instruction exit)
    {
        foreach (var instruction in method.Body.Instructions.Where(each => each.OpCode == OpCodes.Ret).ToList())
        {
            // Changed in place, because branches lead to it.
            (instruction.OpCode, instruction.Operand) = (_result is null ? OpCodes.Nop : OpCodes.Stloc, _result);
            _code.InsertAfter(instruction, Instruction.Create(OpCodes.Br, exit));
        }

        // A block that ended with the method now ends before the added code.
        foreach (var handler in method.Body.ExceptionHandlers)
            handler.HandlerEnd ??= exit;
    }

    private List<Instruction> Call(MethodDefinition patch, Instruction next, Instruction exit) =>
    [
        Instruction.Create(OpCodes.Ldstr, patch.DeclaringType.Name),
        Instruction.Create(OpCodes.Call, method.Module.ImportReference(isMade)),
        Instruction.Create(OpCodes.Brfalse, next),
        .. patch.Parameters.SelectMany(Load),
        Instruction.Create(OpCodes.Call, method.Module.ImportReference(patch)),
        ReturnsValue(patch) ? Instruction.Create(OpCodes.Brfalse, exit) : Nop(),
    ];

    private IEnumerable<Instruction> Load(ParameterDefinition wanted)
    {
        var (address, type) = AddressOf(wanted.Name);
        return wanted.ParameterType.IsByReference ? address : [.. address, Instruction.Create(OpCodes.Ldobj, type)];
    }

    private (Instruction[] Address, TypeReference Type) AddressOf(string name)
    {
        if (name == "__result" && _result is not null)
            return ([Instruction.Create(OpCodes.Ldloca, _result)], method.ReturnType);
        if (name == "__instance")
        {
            var load = method.DeclaringType.IsValueType ? OpCodes.Ldarg : OpCodes.Ldarga;
            return ([Instruction.Create(load, method.Body.ThisParameter)], method.DeclaringType);
        }

        if (method.DeclaringType.Fields.FirstOrDefault(each => FieldPrefix + each.Name == name) is { } field)
            return ([Instruction.Create(OpCodes.Ldarg_0), Instruction.Create(OpCodes.Ldflda, field)], field.FieldType);
        var parameter = method.Parameters.FirstOrDefault(each => each.Name == name)
            ?? throw new MissingMemberException(method.FullName, name);
        return parameter.ParameterType is ByReferenceType reference
            ? ([Instruction.Create(OpCodes.Ldarg, parameter)], reference.ElementType)
            : ([Instruction.Create(OpCodes.Ldarga, parameter)], parameter.ParameterType);
    }
}
